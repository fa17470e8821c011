/** Tests of singletons and shards. */
@NullMarked
package io.fluxgossip.shards;

import org.jspecify.annotations.NullMarked;
