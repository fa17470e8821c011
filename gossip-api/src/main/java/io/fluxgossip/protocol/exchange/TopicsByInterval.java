package io.fluxgossip.protocol.exchange;

import io.fluxgossip.protocol.exchange.form.DigestForms;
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
import java.util.stream.IntStream;

/**
 * Groups topics by the interval of their exchanges, and keeps one hash over the state of each group. So an exchange
 * about thousands of equal topics costs no more than one about two.
 */
final class TopicsByInterval {

    private final Map<Long, Group> groups = new HashMap<>();
    private final Map<String, Group> byTopic = new HashMap<>();

    /** The topics of one interval. */
    static final class Group {
        private static final Group NONE = new Group();

        private final NavigableMap<String, OpenTopic> all = new TreeMap<>();

        /** Those whose form of digest has no hash that could be summed up. */
        private final NavigableMap<String, OpenTopic> apart = new TreeMap<>();

        /** All others, by the part that they are in. */
        private final NavigableMap<Integer, Part> parts = new TreeMap<>();

        /** Those whose share may be another now. */
        private final Set<Share> changed = new LinkedHashSet<>();

        /** Those of which somebody wants to know who holds them, and others of which somebody did. */
        private final Set<OpenTopic> askedFor = new LinkedHashSet<>();

        private long hash;

        private Group() {}

        boolean isEmpty() {
            return all.isEmpty();
        }

        /** In the order of their names. */
        Collection<OpenTopic> all() {
            return all.values();
        }

        Collection<OpenTopic> apart() {
            return apart.values();
        }

        int countOfSummed() {
            return all.size() - apart.size();
        }

        /** Whether there are so many that what differs is looked for by parts. */
        boolean isInParts() {
            return countOfSummed() > Summary.PARTS;
        }

        private void add(OpenTopic topic) {
            all.put(topic.name(), topic);
            if (DigestForms.of(topic).isSummable()) {
                Share share = new Share(topic);
                part(topic).shares.put(topic.name(), share);
                topic.tellChanges(() -> note(share));
                note(share);
            } else {
                apart.put(topic.name(), topic);
            }
        }

        /** Called for each update: one that is noted already costs nothing more. */
        private void note(Share share) {
            if (!share.isNoted) {
                share.isNoted = true;
                changed.add(share);
            }
        }

        private Part part(OpenTopic topic) {
            return parts.computeIfAbsent(Summary.partOf(topic.name()), unknown -> new Part());
        }

        private void remove(OpenTopic topic) {
            all.remove(topic.name());
            if (apart.remove(topic.name()) == null) {
                Share share = Objects.requireNonNull(part(topic).shares.remove(topic.name()));
                topic.tellChanges(() -> {});
                changed.remove(share);
                askedFor.remove(topic);
                setHash(share, 0);
            }
        }

        private void setHash(Share share, long now) {
            part(share.topic).hash += now - share.hash;
            hash += now - share.hash;
            share.hash = now;
        }

        private void review() {
            for (Share share : changed) {
                share.isNoted = false;
                setHash(share, share.topic.summarized());
                if (share.topic.agreement().isAskedFor()) {
                    askedFor.add(share.topic);
                }
            }
            changed.clear();
        }

        /** The sum over the topics that are summed up. */
        long hash() {
            review();
            return hash;
        }

        /** The sum over each part of them. */
        List<Long> parts() {
            review();
            return IntStream.range(0, Summary.PARTS).mapToObj(this::hashOf).toList();
        }

        private long hashOf(int part) {
            Part known = parts.get(part);
            return known == null ? 0 : known.hash;
        }

        /**
         * The topics in parts whose sums differ from those of a peer; all summed topics if the peer has sent no sums.
         */
        List<OpenTopic> differing(List<Long> theirs) {
            review();
            return parts.entrySet().stream()
                    .filter(part -> theirs.isEmpty() || theirs.get(part.getKey()) != part.getValue().hash)
                    .flatMap(part -> part.getValue().shares.values().stream())
                    .map(share -> share.topic)
                    .toList();
        }

        /** Topics that are summed up, and of which somebody wants to know who holds them. */
        Set<OpenTopic> askedFor() {
            review();
            askedFor.removeIf(topic -> !topic.agreement().isAskedFor());
            return askedFor;
        }
    }

    private static final class Part {
        final NavigableMap<String, Share> shares = new TreeMap<>();
        long hash;
    }

    /** The share of a topic in the hash of its interval. */
    private static final class Share {
        final OpenTopic topic;
        long hash;

        /** Whether it is among those that may have changed. */
        boolean isNoted;

        Share(OpenTopic topic) {
            this.topic = topic;
        }
    }

    /** A topic was opened, or its mode has changed. */
    void place(OpenTopic topic) {
        remove(topic);
        Group group = groups.computeIfAbsent(topic.intervalMillis(), unknown -> new Group());
        group.add(topic);
        byTopic.put(topic.name(), group);
    }

    void remove(OpenTopic topic) {
        Group group = byTopic.remove(topic.name());
        if (group != null) {
            group.remove(topic);
            groups.values().removeIf(Group::isEmpty);
        }
    }

    Group of(long intervalMillis) {
        return groups.getOrDefault(intervalMillis, Group.NONE);
    }
}
