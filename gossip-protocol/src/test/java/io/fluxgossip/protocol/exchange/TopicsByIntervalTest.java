package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.message.Summary;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The summary hash of an interval stays up to date when its topics are written, removed or moved to another interval.
 */
class TopicsByIntervalTest {

    private static final NodeId SELF = new NodeId("n", 1);
    private static final long SECOND = 1_000;
    private static final long MINUTE = 60_000;

    private final CoreContext context = new CoreContext(NodeConfig.of(SELF), new SplittableRandom(1));
    private final TopicsByInterval topics = new TopicsByInterval();
    private long writes;

    private OpenTopic open(String name, Reconciliation form) {
        TopicConfig config =
                TopicConfig.of(name).withReconciliation(form).withMode(Mode.async(Duration.ofMillis(SECOND)));
        OpenTopic topic = new OpenTopic(context, new Peers(SELF), config, Replica.empty(config, SELF), List.of());
        topics.put(topic);
        return topic;
    }

    private List<OpenTopic> open(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> open("topic " + i, Reconciliation.auto()))
                .toList();
    }

    private void write(OpenTopic topic) {
        topic.replica().write(new PendingWrite(Bytes.utf8("k"), Bytes.EMPTY), ++writes, 0);
    }

    private static long sum(List<OpenTopic> some) {
        return some.stream()
                .mapToLong(topic -> topic.fingerprints().summaryHash())
                .sum();
    }

    @Test
    void theHashIsTheSumOverTheTopicsThatHaveTheInterval() {
        List<OpenTopic> all = open(20);
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 1_000; i++) {
            OpenTopic topic = all.get(random.nextInt(all.size()));
            switch (random.nextInt(4)) {
                case 0 -> topics.remove(topic);
                case 1 -> {
                    topic.mode().switchTo(Mode.async(Duration.ofMillis(random.nextBoolean() ? SECOND : MINUTE)));
                    topics.put(topic);
                }
                default -> write(topic);
            }
            for (long interval : List.of(SECOND, MINUTE)) {
                TopicsByInterval.Group group = topics.of(interval);
                assertThat(group.all()).allMatch(placed -> placed.mode().intervalMillis() == interval);
                assertThat(group.hash(Set.of())).isEqualTo(sum(List.copyOf(group.all())));
            }
        }
    }

    @Test
    void handshakeTopicIsExcludedFromTheSummary() {
        OpenTopic topic = open("apart", Reconciliation.handshake());
        write(topic);
        assertThat(topics.of(SECOND).unsummarized()).containsExactly(topic);
        assertThat(topics.of(SECOND).summarizedCount()).isZero();
        assertThat(topics.of(SECOND).hash(Set.of())).isZero();
        topics.remove(topic);
        assertThat(topics.of(SECOND).isEmpty()).isTrue();
    }

    @Test
    void changedTopicIsFoundByItsSummaryPart() {
        List<OpenTopic> all = open(Summary.PARTS + 1);
        assertThat(topics.of(SECOND).isSplitIntoParts()).isTrue();
        List<Long> before = topics.of(SECOND).partHashes(Set.of());
        assertThat(topics.of(SECOND).differingFrom(before, Set.of())).isEmpty();
        write(all.get(3));
        assertThat(topics.of(SECOND).differingFrom(before, Set.of()))
                .contains(all.get(3))
                .hasSizeLessThan(10)
                .allMatch(topic -> Summary.partOf(topic.name())
                        == Summary.partOf(all.get(3).name()));
        assertThat(topics.of(SECOND).differingFrom(List.of(), Set.of()))
                .as("of a peer that tells no parts")
                .containsExactlyInAnyOrderElementsOf(all);
    }

    @Test
    void topicIsListedOnlyWhileItsAgreementIsWatched() {
        List<OpenTopic> all = open(3);
        assertThat(topics.of(SECOND).withAgreement()).isEmpty();
        all.get(1).agreement().setSubscribed(true);
        assertThat(topics.of(SECOND).withAgreement()).containsExactly(all.get(1));
        all.get(1).agreement().setSubscribed(false);
        assertThat(topics.of(SECOND).withAgreement()).isEmpty();
    }
}
