@NullMarked
package io.fluxgossip.benchmarks.caches;

import org.jspecify.annotations.NullMarked;
