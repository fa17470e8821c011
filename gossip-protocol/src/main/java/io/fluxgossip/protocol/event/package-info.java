/**
 * Event topics: which events of each sender are held, which are missing, and how long they are kept. An event is an
 * entry of a replica, so it spreads like any other entry. {@link io.fluxgossip.protocol.event.KeptEvents} expires
 * events, and {@link io.fluxgossip.protocol.event.Senders} puts them in order for subscribers.
 */
@NullMarked
package io.fluxgossip.protocol.event;

import org.jspecify.annotations.NullMarked;
