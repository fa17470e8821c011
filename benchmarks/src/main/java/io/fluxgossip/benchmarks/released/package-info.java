/**
 * Compares the costs of this build with those of the last release, by running the same program with both in turn.
 */
@NullMarked
package io.fluxgossip.benchmarks.released;

import org.jspecify.annotations.NullMarked;
