/**
 * Formats results as Markdown tables, and assembles the page of the command {@code report}. Depends on the measurements
 * and the charts, never on the commands.
 */
@NullMarked
package io.fluxgossip.benchmarks.tables;

import org.jspecify.annotations.NullMarked;
