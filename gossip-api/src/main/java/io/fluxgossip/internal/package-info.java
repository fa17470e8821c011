/**
 * The parts and settings of public types that only the implementation sees. The API and the node both depend on this
 * package, which is not exported.
 */
@NullMarked
package io.fluxgossip.internal;

import org.jspecify.annotations.NullMarked;
