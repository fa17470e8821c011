package io.fluxgossip.examples.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.model.Limits;
import io.fluxgossip.rsocket.RSocketGossip;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** {@code get} does not pass the part of a topic that has arrived for the whole. */
class IncompleteTopicTest {

    private static final TopicSpec<String, byte[]> ORDERS = TopicSpec.of("orders", Codec.utf8(), Codec.bytes());
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final GossipNode other = RSocketGossip.cluster("shop").startNow(LIMIT);
    private final RSocketGossip joining = RSocketGossip.cluster("shop").seeds(Seeds.fixed(other.address()));
    private final GossipNode holder = joining.name("holder").startNow(LIMIT);
    private final GossipNode observer = joining.observer()
            .socket(socket -> socket.withMaxMessageBytes(2 * Limits.MAX_ENTRY_BYTES))
            .startNow(LIMIT);
    private final StringWriter out = new StringWriter();

    @AfterEach
    void close() {
        Stream.of(observer, holder, other).forEach(GossipNode::close);
    }

    /** Returns the cluster as a command sees it at its start, when the holder has two keys. */
    private ObservedCluster observe(int roomOfOther) {
        Topic<String, byte[]> copy = other.topic(ORDERS.maxKeys(roomOfOther).partial());
        holder.topic(ORDERS)
                .put("a", new byte[] {'1'})
                .then(holder.topic(ORDERS).put("b", new byte[] {'2'}))
                .block(LIMIT);
        Await.until(
                "the copy and both members",
                () -> copy.size() == roomOfOther && observer.currentMembers().size() == 2);
        return new ObservedCluster(observer, LIMIT, warning -> {});
    }

    private void get(ObservedCluster observed, String... arguments) {
        CommandLine.populateCommand(new GetCommand(), arguments).run(observed, new Output(new PrintWriter(out), true));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    void getFailsIfTheOnlyWholeCopyIsGoneButPrintsAKeyThatHasArrived(boolean closesOnlyTheTopic) {
        ObservedCluster observed = observe(1);
        (closesOnlyTheTopic ? holder.topic(ORDERS).leave() : holder.leave(Duration.ofSeconds(1)))
                .onErrorComplete()
                .block(LIMIT);

        assertThatThrownBy(() -> get(observed, "orders")).hasMessageContainingAll("only 1 of 2 keys", "[holder]");
        assertThatThrownBy(() -> get(observed, "orders", "b")).hasMessageContaining("only 1 of 2 keys");
        assertThat(out.toString()).isEmpty();
        get(observed, "orders", "a");
        assertThat(out.toString()).hasLineCount(1);
    }

    @Test
    void getSucceedsAfterADeleteAndALeaveIfAWholeCopyStays() {
        ObservedCluster observed = observe(2);
        holder.topic(ORDERS).remove("b").then(holder.leave()).block(LIMIT);

        get(observed, "orders");

        assertThat(out.toString()).hasLineCount(1);
    }
}
