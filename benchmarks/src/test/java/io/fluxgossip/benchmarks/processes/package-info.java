@NullMarked
package io.fluxgossip.benchmarks.processes;

import org.jspecify.annotations.NullMarked;
