/** What a change costs in views, and in the continuous query cache of Hazelcast. */
@NullMarked
package io.fluxgossip.benchmarks.views;

import org.jspecify.annotations.NullMarked;
