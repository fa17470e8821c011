package io.fluxgossip.spring;

import io.fluxgossip.NodeSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Detection;
import io.fluxgossip.mvstore.MvStorage;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.rsocket.RSocketSpec;
import io.fluxgossip.rsocket.bounds.Bound;
import io.fluxgossip.rsocket.secret.Keyring;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.util.unit.DataSize;

/** Applies the properties to the settings of a node one by one, so that an error names the property. */
record ConfiguredNode(RSocketGossip node) {

    static ConfiguredNode of(String cluster, GossipProperties settings, boolean areSeedsOfDns, SslBundles bundles) {
        ConfiguredNode begun = new ConfiguredNode(checked("cluster", cluster, () -> RSocketGossip.cluster(cluster)))
                .node("name", settings.name(), NodeSpec::name)
                .node(
                        "seeds",
                        areSeedsOfDns ? null : settings.seeds(),
                        (spec, at) -> spec.seeds(Seeds.fixed(at.toArray(String[]::new))))
                .node(
                        "seeds-dns",
                        areSeedsOfDns ? settings.seedsDns() : null,
                        (spec, at) -> spec.seeds(dns(Address.parse(at))))
                .node(
                        "interval",
                        settings.interval(),
                        (spec, every) -> spec.detection(Detection.probing().every(every)))
                .node("join-timeout", settings.joinTimeout(), NodeSpec::joinWithin)
                .node("join-unanswered-timeout", settings.joinUnansweredTimeout(), NodeSpec::joinUnansweredWithin)
                .node("expected-members", settings.expectedMembers(), NodeSpec::expectedMembers)
                .node("heap-budget", settings.heapBudget(), (spec, size) -> spec.heapBudget(size.toBytes()))
                .node("fail-after-refusing", settings.failAfterRefusing(), NodeSpec::failAfterRefusing)
                .node("tags", settings.tags(), NodeSpec::tags)
                .node("zone", settings.zone(), NodeSpec::zone)
                .node("storage", settings.storage(), (spec, in) -> spec.storage(MvStorage.in(Path.of(in))))
                .socket("bind", settings.bind(), (spec, at) -> spec.withBind(Address.parse(at)))
                .socket("advertise", settings.advertise(), (spec, at) -> spec.withAdvertised(Address.parse(at)))
                .socket("insecure", settings.insecure(), (spec, isOn) -> isOn ? spec.insecure() : spec);
        return begun.guarded(settings.ssl(), bundles, settings.keys()).limited(settings.socket());
    }

    private static Seeds dns(Address name) {
        return Seeds.dns(name.host(), name.port());
    }

    private ConfiguredNode guarded(GossipProperties.Ssl ssl, SslBundles bundles, List<String> keys) {
        ConfiguredNode encrypted = socket(
                        "ssl.bundle", ssl.bundle(), (spec, name) -> spec.tls(BundleCredentials.tls(bundles, name)))
                .socket("ssl.optional", ssl.optional(), (spec, isOn) -> isOn ? spec.optionalEncryption() : spec);
        // The error does not contain the refused key, which would then be in the log.
        return keys.isEmpty()
                ? encrypted
                : encrypted.socket("keys", "******", (spec, hidden) -> spec.secret(keyring(keys)));
    }

    private static Keyring keyring(List<String> keys) {
        return Keyring.of(keys.getFirst(), keys.subList(1, keys.size()).toArray(String[]::new));
    }

    private ConfiguredNode limited(GossipProperties.Socket limits) {
        ConfiguredNode limited = socket("socket.max-message-size", limits.maxMessageSize(), ConfiguredNode::upTo)
                .socket(
                        "socket.keep-alive",
                        limits.keepAlive(),
                        (spec, every) -> spec.withKeepAlive(every, spec.keepAliveTimeout()))
                .socket(
                        "socket.keep-alive-timeout",
                        limits.keepAliveTimeout(),
                        (spec, longest) -> spec.withKeepAlive(spec.keepAlive(), longest))
                .socket("socket.connect-timeout", limits.connectTimeout(), RSocketSpec::withConnectTimeout);
        for (Map.Entry<Bound, Integer> bound : limits.bounds().entrySet()) {
            limited = limited.socket(
                    "socket.bounds." + written(bound.getKey()),
                    bound.getValue(),
                    (spec, most) -> spec.bound(bound.getKey(), most));
        }
        return limited;
    }

    /** As Spring Boot would have it written. */
    private static String written(Bound bound) {
        return bound.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static RSocketSpec upTo(RSocketSpec spec, DataSize size) {
        return spec.withMaxMessageBytes((int) Math.min(size.toBytes(), Integer.MAX_VALUE));
    }

    /** Nothing changes for what was not set. */
    private <T> ConfiguredNode node(String property, @Nullable T value, BiFunction<NodeSpec, T, NodeSpec> setting) {
        return value == null
                ? this
                : new ConfiguredNode(checked(property, value, () -> node.node(spec -> setting.apply(spec, value))));
    }

    /** Nothing changes for what was not set. */
    private <T> ConfiguredNode socket(
            String property, @Nullable T value, BiFunction<RSocketSpec, T, RSocketSpec> setting) {
        return value == null
                ? this
                : new ConfiguredNode(checked(property, value, () -> node.socket(spec -> setting.apply(spec, value))));
    }

    private static RSocketGossip checked(String property, Object value, Supplier<RSocketGossip> setting) {
        try {
            return setting.get();
        } catch (IllegalArgumentException refused) {
            throw new InvalidConfigurationPropertyValueException(
                    "fluxgossip." + property, value, String.valueOf(refused.getMessage()));
        }
    }
}
