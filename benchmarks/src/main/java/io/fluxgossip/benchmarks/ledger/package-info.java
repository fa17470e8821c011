/** The ledger: what starts, joins, failures and other events cost the network of a simulated cluster. */
@NullMarked
package io.fluxgossip.benchmarks.ledger;

import org.jspecify.annotations.NullMarked;
