package io.fluxgossip.spring;

import io.fluxgossip.rsocket.bounds.Bound;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The configuration properties {@code fluxgossip.*}. Addresses are {@code host:port}.
 *
 * @param cluster Name of the cluster; by default the value of spring.application.name. Nodes of different clusters
 *     refuse each other.
 * @param name Name of this node, unique in the cluster; random by default.
 * @param bind Address to listen on; port 0 picks a free port.
 * @param advertise Address that other members connect to. Needed behind address translation.
 * @param seeds Addresses at which this node looks for members. One that answers is enough.
 * @param seedsDns Host name and port at which this node looks for members, such as a headless Service of Kubernetes.
 *     All addresses of the name are used, and resolved again every 30 seconds. If seeds are set as well, the property
 *     from the source with the higher precedence is used.
 * @param interval Time between two probes of other members.
 * @param joinTimeout Time after which this node begins a new cluster if a seed is up and most seeds show that
 *     none exists: 10 seconds by default.
 * @param tags Key-value pairs that other members see, at most 1 KiB. They are also the metadata for Spring Cloud.
 * @param storage Directory for the files of durable topics.
 * @param keys Cluster keys, at least 16 bytes each. This node uses the first and accepts all. A key also encrypts.
 * @param insecure Whether the node may listen beyond loopback although anyone can join. Keys are still required, unless
 *     ssl.optional is set too.
 * @param discovery Whether this web server is registered with the other members, and theirs are offered to Spring
 *     Cloud.
 * @param features Name of a topic with feature flags, which becomes the default provider of OpenFeature.
 * @param caches Whether an eviction from a cache applies to the caches of all instances.
 * @param joinUnansweredTimeout Time after which this node begins a new cluster although its seeds do not show whether
 *     one exists. By default it waits, unless it has state on its disk.
 * @param expectedMembers Number of nodes that have to be connected before they begin a cluster. Replaces both times.
 * @param enabled Whether the node uses the network and the disk. Without them, topics work locally.
 * @param heapBudget Heap that the entries of all topics may take: two thirds of the largest heap by default.
 * @param failAfterRefusing Time for which the address of a member must refuse connections before the member has failed:
 *     4.5 intervals by default.
 * @param evictOnCachePut Whether a method with CachePut evicts its key from the caches of the other instances.
 * @param strict Whether the first writes wait until the node has checked that it can read their topic.
 * @param discoveryFollowsReadiness Whether this instance is offered to other members only while it accepts traffic.
 * @param discoveryHost Host under which other members reach the web server of this instance: by default that
 *     of the node, or a specific server.address.
 * @param discoveryPort Port under which other members reach the web server, if it is not the one that it listens on.
 * @param waitUntilReady Whether runners and traffic wait until the topics hold the entries of the other members.
 * @param zone Availability zone or site of this node. If all nodes have one, a write crosses into each other zone once.
 * @param ssl TLS between members.
 * @param socket Limits of connections.
 */
@ConfigurationProperties("fluxgossip")
record GossipProperties(
        @Nullable String cluster,
        @Nullable String name,
        @DefaultValue("127.0.0.1:0") String bind,
        @Nullable String advertise,
        @Nullable List<String> seeds,
        @Nullable String seedsDns,
        @DefaultValue("1s") Duration interval,
        @Nullable Duration joinTimeout,
        @DefaultValue Map<String, String> tags,
        @Nullable String storage,
        @DefaultValue List<String> keys,
        @DefaultValue("false") boolean insecure,
        @DefaultValue("true") boolean discovery,
        @Nullable String features,
        @DefaultValue("false") boolean caches,
        @Nullable Duration joinUnansweredTimeout,
        @Nullable Integer expectedMembers,
        @DefaultValue("true") boolean enabled,
        @Nullable DataSize heapBudget,
        @Nullable Duration failAfterRefusing,
        @DefaultValue("true") boolean evictOnCachePut,
        @DefaultValue("false") boolean strict,
        @DefaultValue("true") boolean discoveryFollowsReadiness,
        @Nullable String discoveryHost,
        @Nullable Integer discoveryPort,
        @DefaultValue("true") boolean waitUntilReady,
        @Nullable String zone,
        @DefaultValue Ssl ssl,
        @DefaultValue Socket socket) {

    GossipProperties {
        seeds = seeds == null || seeds.isEmpty() ? null : seeds;
        seedsDns = seedsDns == null || seedsDns.isBlank() ? null : seedsDns;
        // Kubernetes gives an empty text for a label that a pod lacks.
        zone = zone == null || zone.isBlank() ? null : zone;
        Stream.of(cluster, name, bind, advertise, zone, seedsDns, seeds == null ? null : String.join(",", seeds))
                .filter(text -> text != null && text.contains("${"))
                .findFirst()
                .ifPresent(GossipProperties::failUnresolved);
        // Only an IPv6 address has colons, and it has at least two.
        if (discoveryHost != null && !discoveryHost.strip().matches("[^:/\\s]*|\\[?[\\w.%]*(:[\\w.%]*){2,}]?")) {
            throw new IllegalArgumentException(
                    "fluxgossip.discovery-host must be a host without a scheme or a port, was " + discoveryHost);
        }
        if (discoveryPort != null && (discoveryPort < 1 || discoveryPort > 65_535)) {
            throw new IllegalArgumentException("fluxgossip.discovery-port must be 1 to 65535, was " + discoveryPort);
        }
    }

    /** Spring takes a placeholder that it does not know as a text. */
    private static void failUnresolved(String text) {
        throw new IllegalArgumentException(
                "unresolved placeholder in '" + text + "'; define the property or export the environment variable");
    }

    /**
     * TLS between members.
     *
     * @param bundle Name of an SSL bundle with the certificate of this node and the trusted authorities.
     * @param optional Whether peers that do not encrypt or have no certificate are accepted as well, during a rollout.
     */
    record Ssl(
            @Nullable String bundle, @DefaultValue("false") boolean optional) {}

    /**
     * Limits of connections.
     *
     * @param maxMessageSize Largest message, 128KB to 16MB, the same on all nodes.
     * @param keepAlive Time between two tests of a connection.
     * @param keepAliveTimeout Time after which a silent connection is closed, 3 seconds or more.
     * @param connectTimeout Longest time for connecting to a peer.
     * @param bounds Resource limits for each peer, by their name.
     */
    record Socket(
            @DefaultValue("1MB") DataSize maxMessageSize,
            @DefaultValue("30s") Duration keepAlive,
            @DefaultValue("90s") Duration keepAliveTimeout,
            @DefaultValue("10s") Duration connectTimeout,
            @DefaultValue Map<Bound, Integer> bounds) {}

    /** Without the keys. */
    @Override
    public String toString() {
        return "node " + name + " of cluster " + cluster + " at " + bind;
    }
}
