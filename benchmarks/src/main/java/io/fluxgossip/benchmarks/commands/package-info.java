/**
 * The command line, with {@link io.fluxgossip.benchmarks.commands.Main} as its entry point. It may depend on every
 * other package of the module; none depends on it.
 */
@NullMarked
package io.fluxgossip.benchmarks.commands;

import org.jspecify.annotations.NullMarked;
