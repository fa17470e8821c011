@NullMarked
package io.fluxgossip.benchmarks.ledger;

import org.jspecify.annotations.NullMarked;
