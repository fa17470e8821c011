package io.fluxgossip.protocol.exchange;

import io.fluxgossip.protocol.message.Summary;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Groups the open topics by the interval of their exchanges, and keeps a hash over the state of each group, its
 * <i>summary</i>. So an exchange about thousands of equal topics costs no more than one about two.
 *
 * <p>The summary is the sum of a hash of each topic, and is updated lazily for the topics that have changed. The topics
 * are also divided into 256 <i>parts</i> by the hashes of their names, each with its own sum, so that a few differing
 * topics can be found among many.
 */
final class TopicsByInterval {

    private final Map<Long, Group> groups = new HashMap<>();
    private final Map<String, Group> groupOfTopic = new HashMap<>();

    /** Adds a topic to the group of its current interval, and removes it from its previous group. */
    void put(OpenTopic topic) {
        remove(topic);
        Group group = groups.computeIfAbsent(topic.mode().intervalMillis(), unknown -> new Group());
        group.add(topic);
        groupOfTopic.put(topic.name(), group);
    }

    void remove(OpenTopic topic) {
        Group group = groupOfTopic.remove(topic.name());
        if (group != null) {
            group.remove(topic);
            groups.values().removeIf(Group::isEmpty);
        }
    }

    Group of(long intervalMillis) {
        return groups.getOrDefault(intervalMillis, Group.EMPTY);
    }

    /** The topics of one interval. */
    static final class Group {

        private static final Group EMPTY = new Group();

        private final NavigableMap<String, OpenTopic> all = new TreeMap<>();

        /** The topics whose form of reconciliation needs a request of their own in each round. */
        private final NavigableMap<String, OpenTopic> unsummarized = new TreeMap<>();

        /** The summarized topics, by the number of their part. */
        private final NavigableMap<Integer, Part> parts = new TreeMap<>();

        /** The topics that have changed since the sums were updated. */
        private final Set<TopicHash> stale = new LinkedHashSet<>();

        /** The summarized topics whose agreement has, or recently had, a subscriber on some node. */
        private final Set<OpenTopic> withAgreement = new LinkedHashSet<>();

        private long hash;

        private Group() {}

        boolean isEmpty() {
            return all.isEmpty();
        }

        /** Returns all topics, in the order of their names. */
        Collection<OpenTopic> all() {
            return all.values();
        }

        Collection<OpenTopic> unsummarized() {
            return unsummarized.values();
        }

        int summarizedCount() {
            return all.size() - unsummarized.size();
        }

        /** Returns whether there are so many topics that a differing summary is answered with the sums of the parts. */
        boolean isSplitIntoParts() {
            return summarizedCount() > Summary.PARTS;
        }

        /** Returns the sum over all summarized topics, except these. */
        long hash(Set<String> excluded) {
            updateSums();
            long sum = hash;
            for (String topic : excluded) {
                sum -= hashOf(topic);
            }
            return sum;
        }

        private long hashOf(String topic) {
            Part part = parts.get(Summary.partOf(topic));
            TopicHash topicHash = part == null ? null : part.topics.get(topic);
            return topicHash == null ? 0 : topicHash.value;
        }

        List<Long> partHashes(Set<String> excluded) {
            updateSums();
            long[] hashes = new long[Summary.PARTS];
            parts.forEach((number, part) -> hashes[number] = part.hash);
            excluded.forEach(topic -> hashes[Summary.partOf(topic)] -= hashOf(topic));
            return LongStream.of(hashes).boxed().toList();
        }

        /** Returns the topics of the parts whose sums differ from a peer's; all summarized ones if it has sent none. */
        List<OpenTopic> differingFrom(List<Long> peerHashes, Set<String> excluded) {
            List<Long> hashes = peerHashes.isEmpty() ? peerHashes : partHashes(excluded);
            return parts.entrySet().stream()
                    .filter(part ->
                            hashes.isEmpty() || !peerHashes.get(part.getKey()).equals(hashes.get(part.getKey())))
                    .flatMap(part -> part.getValue().topics.values().stream())
                    .map(topicHash -> topicHash.topic)
                    .filter(topic -> !excluded.contains(topic.name()))
                    .toList();
        }

        /** Returns the summarized topics whose agreement has a subscriber on some node. */
        Set<OpenTopic> withAgreement() {
            updateSums();
            withAgreement.removeIf(topic -> !topic.agreement().hasAnySubscriber());
            return withAgreement;
        }

        private void add(OpenTopic topic) {
            all.put(topic.name(), topic);
            if (DigestForms.canBeSummarized(topic)) {
                TopicHash topicHash = new TopicHash(topic);
                partOf(topic).topics.put(topic.name(), topicHash);
                topic.fingerprints().setChangeListener(() -> markStale(topicHash));
                markStale(topicHash);
            } else {
                unsummarized.put(topic.name(), topic);
            }
        }

        private void remove(OpenTopic topic) {
            all.remove(topic.name());
            if (unsummarized.remove(topic.name()) == null) {
                TopicHash topicHash =
                        Objects.requireNonNull(partOf(topic).topics.remove(topic.name()));
                topic.fingerprints().setChangeListener(() -> {});
                stale.remove(topicHash);
                withAgreement.remove(topic);
                setHash(topicHash, 0);
            }
        }

        /** Called for each update of the topic, so the flag saves a lookup in the set. */
        private void markStale(TopicHash topicHash) {
            if (!topicHash.isStale) {
                topicHash.isStale = true;
                stale.add(topicHash);
            }
        }

        private void updateSums() {
            for (TopicHash topicHash : stale) {
                topicHash.isStale = false;
                setHash(topicHash, topicHash.topic.fingerprints().summaryHash());
                if (topicHash.topic.agreement().hasAnySubscriber()) {
                    withAgreement.add(topicHash.topic);
                }
            }
            stale.clear();
        }

        private void setHash(TopicHash topicHash, long value) {
            partOf(topicHash.topic).hash += value - topicHash.value;
            hash += value - topicHash.value;
            topicHash.value = value;
        }

        private Part partOf(OpenTopic topic) {
            return parts.computeIfAbsent(Summary.partOf(topic.name()), unknown -> new Part());
        }
    }

    private static final class Part {
        final NavigableMap<String, TopicHash> topics = new TreeMap<>();
        long hash;
    }

    /** The hash that a topic currently contributes to the sums of its part and its group. */
    private static final class TopicHash {
        final OpenTopic topic;
        long value;
        boolean isStale;

        TopicHash(OpenTopic topic) {
            this.topic = topic;
        }
    }
}
