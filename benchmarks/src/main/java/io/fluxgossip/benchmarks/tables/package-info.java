/** Writes figures as Markdown tables. */
@NullMarked
package io.fluxgossip.benchmarks.tables;

import org.jspecify.annotations.NullMarked;
