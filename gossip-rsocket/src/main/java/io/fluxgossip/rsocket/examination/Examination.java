package io.fluxgossip.rsocket.examination;

import io.fluxgossip.model.Address;
import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.rsocket.diagnosis.Diagnosis;
import io.fluxgossip.rsocket.diagnosis.Finding;
import io.fluxgossip.rsocket.diagnosis.Finding.Kind;
import io.fluxgossip.transport.Transport;
import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Connects to an address as a visitor, which a node checks like a member but does not add to its cluster, and describes
 * the result. If a node answers, the examination measures round trips, and checks its protocol version, its clock, its
 * certificate and whether large packets reach it. Otherwise it finds out why the connection has failed.
 */
public final class Examination {

    private static final int ROUND_TRIPS = 9;

    /** Largest difference between two clocks that nodes ignore, and that is therefore not reported. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(1);

    private final Transport.Listener dialler;
    private final ShownCertificate certificate;
    private final Duration timeout;

    /**
     * Creates an examination.
     *
     * @param dialler opens the connections; its host is a {@link io.fluxgossip.transport.internal.Visitor}
     * @param certificate records the certificate that the peer presents to the dialler
     * @param timeout the time limit of each step
     */
    public Examination(Transport.Listener dialler, ShownCertificate certificate, Duration timeout) {
        this.dialler = dialler;
        this.certificate = certificate;
        this.timeout = timeout;
    }

    /** Connects to the address, and emits what was found. Does not fail if nothing answers there. */
    public Mono<Diagnosis> of(Address address) {
        return dialler.connect(address)
                .flatMap(peer -> examineNode(peer)
                        .map(findings -> new Diagnosis(
                                address, findings, Optional.of(peer.peer().node()))))
                .onErrorResume(failure ->
                        explainFailure(address, failure).map(finding -> new Diagnosis(address, List.of(finding))));
    }

    // A node has accepted the connection

    private Mono<List<Finding>> examineNode(Transport.Connection peer) {
        return Flux.range(0, ROUND_TRIPS)
                .concatMap(trip -> RoundTrip.measure(peer).timeout(timeout))
                .collectSortedList(Comparator.comparing(RoundTrip::time))
                .flatMap(trips -> checkLargePackets(peer).map(lost -> {
                    List<Finding> findings = findings(peer.peer(), trips);
                    lost.ifPresent(findings::add);
                    return findings;
                }));
    }

    /** Sends a request of several packets after the small ones were answered, and emits a finding if it times out. */
    private Mono<Optional<Finding>> checkLargePackets(Transport.Connection peer) {
        return RoundTrip.measureLarge(peer)
                .timeout(timeout)
                .map(passed -> Optional.<Finding>empty())
                .onErrorResume(
                        TimeoutException.class,
                        timedOut -> Mono.just(Optional.of(new Finding(
                                Kind.SILENT,
                                "short messages are answered, long ones are not. Large packets may be lost on the way:"
                                        + " compare the MTU of the networks"))));
    }

    /** @param trips the fastest first, which gives the most precise difference between the clocks */
    private List<Finding> findings(Hello peer, List<RoundTrip> trips) {
        List<Finding> findings = new ArrayList<>();
        findings.add(new Finding(Kind.NODE, describeNode(peer.speaker())));
        RoundTrip median = trips.get(trips.size() / 2);
        findings.add(new Finding(
                Kind.ROUND_TRIP, "a round trip takes " + median.formattedTime() + ", the median of " + trips.size()));
        if (peer.protocol() != Hello.PROTOCOL) {
            findings.add(new Finding(
                    Kind.PROTOCOL,
                    "the peer uses protocol version " + peer.protocol() + ", this node version " + Hello.PROTOCOL
                            + "; the versions are compatible"));
        }
        Duration ahead = trips.getFirst().clockAhead();
        if (ahead.abs().compareTo(CLOCK_TOLERANCE) > 0) {
            findings.add(new Finding(
                    Kind.CLOCK,
                    "the clock of the peer is " + ahead.abs().toSeconds() + " s "
                            + (ahead.isNegative() ? "behind" : "ahead of") + " the clock of this machine"));
        }
        certificate.faultAt(Instant.now()).ifPresent(findings::add);
        return findings;
    }

    private static String describeNode(MemberState node) {
        return "this is " + node.member().name() + ", generation "
                + node.member().generation()
                + (node.address().isEmpty()
                        ? ", with no address for other members"
                        : ", address for other members: " + node.address());
    }

    // The connection has failed

    /** Explains why connecting has failed. If the error does not show the cause, probes which server listens there. */
    private Mono<Finding> explainFailure(Address address, Throwable failure) {
        if (failure instanceof ConnectionRefusedException refused && refused.isByPeer()) {
            return Mono.just(refusal(refused));
        }
        boolean isInvalidHostName = failure instanceof IllegalArgumentException;
        if (isInvalidHostName || failure instanceof UnknownHostException) {
            return Mono.just(new Finding(Kind.UNRESOLVED, "unknown host " + address.host()));
        }
        if (failure instanceof NoRouteToHostException) {
            return Mono.just(new Finding(Kind.UNREACHABLE, "no route to host"));
        }
        if (failure instanceof ConnectException && !(failure instanceof ConnectTimeoutException)) {
            return Mono.just(new Finding(Kind.UNREACHABLE, "connection refused: nothing is listening on this port"));
        }
        return ServerProbe.firstLineFrom(address, timeout)
                .map(firstLine -> explainFailure(firstLine, failure))
                .onErrorReturn(new Finding(Kind.SILENT, "connection timed out; a firewall may be dropping packets"));
    }

    /** Explains a failure with the first line that the server has sent to the probe, which may be empty. */
    private static Finding explainFailure(String firstLine, Throwable failure) {
        if (ServerProbe.isText(firstLine)) {
            String verdict = firstLine.startsWith("HTTP/") ? "this looks like HTTP" : "this is not Flux Gossip";
            return new Finding(Kind.FOREIGN, verdict + ": it says '" + firstLine + "'");
        }
        return failure instanceof ConnectionRefusedException refused
                ? refusal(refused)
                : new Finding(
                        Kind.SILENT,
                        "connected, but the peer does not answer like a Flux Gossip node: "
                                + GossipException.reasonOf(failure));
    }

    private static Finding refusal(ConnectionRefusedException refused) {
        return new Finding(Kind.REFUSED, refused.getMessage());
    }
}
