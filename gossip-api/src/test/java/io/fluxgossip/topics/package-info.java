/** Tests of opening, reading, storing and leaving a topic, and of switching its mode. */
@NullMarked
package io.fluxgossip.topics;

import org.jspecify.annotations.NullMarked;
