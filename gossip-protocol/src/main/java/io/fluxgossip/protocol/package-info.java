/**
 * The protocol as a pure function: inputs in, effects out; no clock, no threads, no sockets, no logging.
 *
 * <p>{@link io.fluxgossip.protocol.GossipCore} is the way in. Its caller, the node or the simulator, passes it
 * one input at a time together with the time, and performs the returned effects in order.
 *
 * <p>Its terms have these names in papers and other systems:
 *
 * <ul>
 *   <li>round, exchange: anti-entropy (Demers et al. 1987)
 *   <li>rumor, {@code ActiveRumor}: rumor mongering, hot rumor (Demers et al. 1987)
 *   <li>tree, announce, prune, graft: Plumtree: eager and lazy push, IHAVE, PRUNE, GRAFT (Leitao et al. 2007)
 *   <li>watermark, digest, {@code perPeer}: max version and digest (Scuttlebutt, Cassandra); per-connection state
 *       (CockroachDB)
 *   <li>out-of-order range: selective acknowledgement of TCP (RFC 2018)
 *   <li>sketch, coded symbol: rateless IBLT (Yang et al. 2024)
 *   <li>generation, incarnation: Cassandra's generation, SWIM's incarnation
 *   <li>ping-req, indirect ack, suspicion: SWIM (Das et al. 2002), Lifeguard (Dadgar et al. 2018)
 *   <li>local health multiplier: Lifeguard
 *   <li>phi: phi accrual failure detection (Hayashibara et al. 2004)
 *   <li>{@code HybridClock}: hybrid logical clock (Kulkarni et al. 2014)
 *   <li>{@code PhysicalClock}: clock synchronization by requests (Cristian 1989)
 *   <li>{@code RttEstimator}: Jacobson 1988, RFC 6298
 *   <li>tombstone: death certificate (Demers et al. 1987)
 *   <li>fingerprint: checksum of the database (Demers et al. 1987)
 *   <li>{@code direct}: direct mail (Demers et al. 1987)
 *   <li>GC watermark, purge: gc_grace_seconds (Cassandra), garbage collection of tombstones
 * </ul>
 */
@NullMarked
package io.fluxgossip.protocol;

import org.jspecify.annotations.NullMarked;
