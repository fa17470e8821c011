/** Tests of the streams of changes and states, and of their delivery to subscribers. */
@NullMarked
package io.fluxgossip.streams;

import org.jspecify.annotations.NullMarked;
