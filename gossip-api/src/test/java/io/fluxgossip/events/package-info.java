/** Tests of event topics. */
@NullMarked
package io.fluxgossip.events;

import org.jspecify.annotations.NullMarked;
