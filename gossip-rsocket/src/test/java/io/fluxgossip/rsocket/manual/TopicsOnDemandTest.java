package io.fluxgossip.rsocket.manual;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The recipe for topics that requests open. */
class TopicsOnDemandTest {

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(2, 1).latency(ofMillis(1));

    /** Opens the topic of a tenant on every instance. */
    // docs begin
    record Tenants(GossipNode node, Topic<String, String> names) {

        Mono<Void> start() { // completes when this instance is ready
            names.changes().subscribe(change -> {
                if (change instanceof Change.Put<String, String> added) {
                    open(added.key());
                }
            });
            return names.ready()
                    .then(Mono.fromRunnable(() -> names.keys().forEach(this::open)))
                    .then(Mono.defer(node::ready));
        }

        Mono<Topic<String, String>> of(String tenant) { // for each request
            specOf(tenant); // An invalid name throws here, before other instances receive it.
            Mono<?> announced = names.containsKey(tenant) ? Mono.empty() : names.put(tenant, "");
            return announced.then(Mono.fromSupplier(() -> open(tenant))).delayUntil(Topic::ready);
        }

        private Topic<String, String> open(String tenant) {
            return node.topic(specOf(tenant));
        }

        private static TopicSpec<String, String> specOf(String tenant) {
            return TopicSpec.of("tenant-" + tenant, Codec.utf8(), Codec.utf8());
        }
    }
    // docs end

    private Tenants started(GossipNode node) {
        Tenants tenants = new Tenants(node, node.topic(TopicSpec.of("tenants", Codec.utf8(), Codec.utf8())));
        cluster.await(tenants.start());
        return tenants;
    }

    private void assertTenantsSurviveACrashAndARollingUpdate(int count) {
        Tenants first = started(cluster.node("n1"));
        started(cluster.node("n2"));
        assertThatThrownBy(() -> first.of("x".repeat(300))).isInstanceOf(IllegalArgumentException.class);
        cluster.await(Flux.range(0, count)
                .flatMap(i -> first.of("t" + i).flatMap(topic -> topic.put("plan", "p" + i)))
                .then());
        cluster.advance(ofSeconds(20));

        cluster.crash("n1");
        started(cluster.restart("n1"));
        Tenants last = first;
        for (String old : List.of("n1", "n2")) {
            last = started(cluster.add(old + "-new"));
            cluster.await(cluster.node(old).leave());
        }

        for (int i = 0; i < count; i++) {
            String plan = cluster.await(last.of("t" + i).mapNotNull(topic -> topic.get("plan")));
            assertThat(plan).isEqualTo("p" + i);
        }
    }

    @Test
    void fewTenantsSurviveACrashAndARollingUpdate() {
        assertTenantsSurviveACrashAndARollingUpdate(10);
    }

    @Test
    @Tag("slow")
    void manyTenantsSurviveACrashAndARollingUpdate() {
        assertTenantsSurviveACrashAndARollingUpdate(SampleSize.of(300, 2_000));
    }
}
