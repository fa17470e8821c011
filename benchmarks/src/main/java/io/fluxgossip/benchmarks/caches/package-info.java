/** Hit rate, delay and bytes of caches whose entries other instances evict. */
@NullMarked
package io.fluxgossip.benchmarks.caches;

import org.jspecify.annotations.NullMarked;
