/** The command line. Its entry point is {@link io.fluxgossip.examples.cli.Main}. */
@NullMarked
package io.fluxgossip.examples.cli;

import org.jspecify.annotations.NullMarked;
