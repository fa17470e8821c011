package io.fluxgossip.diagnostics;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.Event;
import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.To;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** Checks that each loss of events is counted, refused or logged, and that no loss is reported falsely. */
class EventLossesTest {
    private static final Duration LIMIT = ofSeconds(60);
    private static final EventSpec<String> SPEC = TopicSpec.events("orders", Codec.utf8());

    @AutoClose
    private final LogLines log = new LogLines();

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);

    private final EventTopic<String> sender = cluster.node("n1").topic(SPEC);
    private final List<Event<String>> seen = new ArrayList<>();

    private void publish(int events) {
        sender.publishAll(Flux.range(0, events).map(String::valueOf)).block(LIMIT);
        cluster.advance(ofSeconds(1));
    }

    @Test
    void aTopicThatIsNotReadyDeliversWhatWasPublishedAfterTheSubscription() {
        publish(5);
        cluster.pause("n3", ofSeconds(8));
        cluster.setClock("n2", ofMinutes(5));
        EventTopic<String> late = cluster.node("n2").topic(SPEC);
        late.events().subscribe(seen::add);
        publish(100);
        assertThat(late.ready().toFuture()).isNotDone();
        assertThat(seen).hasSize(100).hasOnlyElementsOfType(Event.Received.class);
    }

    @Test
    void eventsThatExpireBeforeTheNodeHasJoinedAreCounted() {
        cluster.crash("n2");
        cluster.partition("n2");
        cluster.restart("n2").topic(SPEC).events().subscribe(seen::add);
        publish(7);
        cluster.advance(ofMinutes(1));
        cluster.heal();
        cluster.advance(ofSeconds(20));
        assertThat(seen).containsExactly(new Event.Missed<>(cluster.node("n1").id(), 7));
    }

    @Test
    void replayDoesNotReportEarlierExpiredEventsAsMissed() {
        EventTopic<String> running = cluster.node("n2").topic(SPEC);
        for (int second = 0; second < 40; second++) {
            publish(200);
        }
        running.replay().subscribe(seen::add);
        cluster.advance(ofMinutes(5));
        cluster.node("n3").topic(SPEC).replay().subscribe(seen::add);
        cluster.advance(ofSeconds(5));
        assertThat(seen).hasSize(30 * 200).hasOnlyElementsOfType(Event.Received.class);
    }

    @Test
    void resumableStreamReportsEventsExpiredBetweenSubscriptionsAsMissed() {
        Flux<Event<String>> events = sender.resumable();
        events.take(2).subscribe();
        publish(5);
        cluster.advance(ofMinutes(1));
        events.subscribe(seen::add);
        cluster.advance(ofSeconds(1));
        assertThat(seen).containsExactly(new Event.Missed<>(cluster.node("n1").id(), 3));
        assertThatThrownBy(() -> events.blockFirst(LIMIT)).hasMessageContaining("one subscriber at a time");
    }

    @Test
    void aLossOfPayloadsIsLogged() {
        cluster.node("n2").topic(SPEC).payloads().subscribe();
        cluster.advance(ofSeconds(2));
        cluster.partition("n2");
        publish(7);
        cluster.advance(ofMinutes(1));
        cluster.heal();
        cluster.advance(ofSeconds(20));
        assertThat(log.count("missed 7 events", "'orders'")).isOne();
    }

    @Test
    void anEventForNoCurrentOrRememberedMemberIsRefused() {
        cluster.crash("n3");
        cluster.advance(ofSeconds(20));
        assertThatThrownBy(() -> sender.publish("e", To.members("n9")).block(LIMIT))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("n9");
        Stream.of(To.members("n1"), To.members("n3"), To.members("n9", "n2"))
                .forEach(to -> sender.publish("e", to).block(LIMIT));
        assertThat(sender.size()).isEqualTo(3);
    }

    @Test
    void aTopicOfStateShowsNoEvents() {
        Topic<String, String> state = cluster.node("n2").topic(TopicSpec.of("orders", Codec.utf8(), Codec.utf8()));
        publish(3);
        cluster.runUntil(state.ready().toFuture()::isDone);
        assertThat(state.keys()).isEmpty();
        assertThat(log.count("events of n1", "TopicSpec.events")).isPositive();
    }

    @Test
    void aMemberWarnsOfASwitchThatIsTooSlowForIt() {
        cluster.node("n2").topic(SPEC.keep(ofSeconds(5)));
        sender.switchTo(Mode.async(ofSeconds(4)), Scope.CLUSTER).block(LIMIT);
        cluster.advance(ofSeconds(10));
        assertThat(log.count("n2", "PT5S (EventSpec.keep)")).isOne();
    }

    @Test
    void aConditionOnANodeThatHasJustStartedSelectsAllMembersThatMatch() {
        cluster.topics(SPEC).subList(0, 2).forEach(topic -> topic.events().subscribe(seen::add));
        cluster.crash("n3");
        cluster.advance(ofSeconds(10));
        cluster.restart("n3")
                .topic(SPEC)
                .publish("e", To.members(member -> true))
                .block(LIMIT);
        cluster.advance(ofSeconds(1));
        assertThat(seen).hasSize(2);
    }
}
