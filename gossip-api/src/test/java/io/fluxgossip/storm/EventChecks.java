package io.fluxgossip.storm;

import io.fluxgossip.Event;
import io.fluxgossip.Event.Missed;
import io.fluxgossip.Event.Received;
import io.fluxgossip.EventTopic;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks what subscribers of an event topic received. It knows which events were published, when, and when there was a
 * fault, and shares no code with the implementation.
 */
final class EventChecks {

    /** How long all members must be connected before an event is required to have reached them. */
    private static final Duration CONNECTED = Duration.ofSeconds(15);

    /** How long a node may take to decide whether its clock was set or the node was suspended. */
    private static final Duration CLOCK_REVIEW = Duration.ofSeconds(10);

    private final Supplier<Duration> clock;
    private final Duration keep;

    /** Whether the topic is so small that events may be dropped before they expire. */
    private final boolean isSmall;

    private final IdentityHashMap<EventTopic<String>, Opening> openings = new IdentityHashMap<>();
    private final Map<String, Opening> byPayload = new HashMap<>();
    private final List<Log> logs = new ArrayList<>();

    /** The times at which a fault began or ended, each with whether a fault was active from then on. */
    private final List<Fault> faults = new ArrayList<>();

    private final List<Duration> clockSet = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();

    EventChecks(Supplier<Duration> clock, Duration keep, boolean isSmall) {
        this.clock = clock;
        this.keep = keep;
        this.isSmall = isSmall;
        this.faults.add(new Fault(Duration.ZERO, true));
    }

    private record Fault(Duration since, boolean lasts) {}

    /** An accepted event. Its event number is its position in the sender's list, starting at 1. */
    private record Sent(
            int order,
            String payload,
            Duration at,
            @Nullable Set<String> recipients) {
        boolean isFor(String member) {
            return recipients == null || recipients.contains(member);
        }
    }

    /** An event topic on one node, from opening to closing. */
    static final class Opening {
        private final int index;
        private final List<Sent> sent = new ArrayList<>();

        private @Nullable Duration ended;
        private boolean isReady;

        /** Whether a clock was wrong before the topic was ready. */
        private boolean hadWrongClocks;

        private @Nullable NodeId sender;

        Opening(int index) {
            this.index = index;
        }
    }

    /** The events that one subscriber has received, by sender. */
    final class Log implements Consumer<Event<String>> {
        private final Opening at;
        private final String member;
        private final Duration since = clock.get();

        /** Number of events that had been accepted when the subscriber began to count. */
        private int order = byPayload.size();

        private final boolean fromKept;
        private final boolean isSlow;
        private final Map<NodeId, List<Event<String>>> bySender = new LinkedHashMap<>();

        Log(Opening at, String member, boolean fromKept, boolean isSlow) {
            this.at = at;
            this.member = member;
            this.fromKept = fromKept;
            this.isSlow = isSlow;
        }

        @Override
        public void accept(Event<String> event) {
            bySender.computeIfAbsent(event.sender(), unknown -> new ArrayList<>())
                    .add(event);
        }

        @Override
        public String toString() {
            return "subscriber of " + member + " since " + since + (fromKept ? ", of kept events" : "")
                    + (isSlow ? ", slow" : "");
        }
    }

    // Recording

    void opened(EventTopic<String> topic) {
        Opening opening = new Opening(openings.size());
        openings.put(topic, opening);
        topic.ready().subscribe(null, closed -> {}, () -> ready(opening));
    }

    /**
     * A topic that is not ready reports expired events as missed only if the clocks are right; see
     * docs/events.md.
     */
    private void ready(Opening opening) {
        opening.isReady = true;
        if (opening.hadWrongClocks) {
            logs.stream().filter(log -> log.at == opening).forEach(log -> log.order = byPayload.size());
        }
    }

    void clocksAreWrong() {
        openings.values().forEach(opening -> opening.hadWrongClocks |= !opening.isReady);
    }

    private Opening of(EventTopic<String> topic) {
        Opening opening = openings.get(topic);
        if (opening == null) {
            throw new IllegalStateException(topic + " was not opened by the storm");
        }
        return opening;
    }

    /**
     * Records that a clock was set forward. A node may mistake this for a suspension; its events then expire earlier,
     * and it forwards none of them.
     */
    void clockSetForward() {
        clockSet.add(clock.get());
    }

    void ended(EventTopic<String> topic) {
        of(topic).ended = clock.get();
    }

    Log subscribed(EventTopic<String> topic, String member, boolean fromKept, boolean isSlow) {
        Log log = new Log(of(topic), member, fromKept, isSlow);
        logs.add(log);
        return log;
    }

    static String payload(int number) {
        return "event " + number;
    }

    /** Records that the topic has accepted an event. */
    void sent(EventTopic<String> topic, int number, @Nullable Set<String> recipients) {
        of(topic).sent.add(new Sent(byPayload.size() + 1, payload(number), clock.get(), recipients));
        byPayload.put(payload(number), of(topic));
    }

    void refused(Throwable failure) {
        if (!(failure instanceof GossipException)) {
            violations.add(clock.get() + ": " + failure);
        }
    }

    /** Records whether all members are connected and no fault is active. */
    void connected(boolean areConnected) {
        if (faults.get(faults.size() - 1).lasts() == areConnected) {
            faults.add(new Fault(clock.get(), !areConnected));
        }
    }

    // Invariants

    void finish() {
        identifySenders();
        Map<NodeId, Integer> highest = new HashMap<>();
        for (Log log : logs) {
            log.bySender.forEach((sender, events) -> {
                Opening from = from(sender);
                if (from != null && log.at.ended == null) {
                    highest.merge(sender, lastOf(events), Math::max);
                }
            });
        }
        for (Log log : logs) {
            for (Opening from : openings.values()) {
                if (from.sender != null) {
                    check(log, from, highest.getOrDefault(from.sender, 0));
                }
            }
        }
        if (!violations.isEmpty()) {
            throw new AssertionError(String.join("\n", violations));
        }
    }

    /** Determines the sender id of each opened topic from the received events. */
    private void identifySenders() {
        for (Log log : logs) {
            log.bySender.forEach((sender, events) -> {
                for (Event<String> event : events) {
                    if (event instanceof Received<String> received) {
                        Opening from = byPayload.get(received.payload());
                        if (from == null || (from.sender != null && !from.sender.equals(sender))) {
                            violations.add(log + " received " + received + ", which was not sent by " + sender);
                        } else {
                            from.sender = sender;
                        }
                    }
                }
            });
        }
    }

    private @Nullable Opening from(NodeId sender) {
        return openings.values().stream()
                .filter(opening -> sender.equals(opening.sender))
                .findFirst()
                .orElse(null);
    }

    /** Returns the number of the last event that a subscriber has received or missed. */
    private static int lastOf(List<Event<String>> events) {
        int last = 0;
        for (Event<String> event : events) {
            if (event instanceof Received<String> received) {
                last = (int) received.number();
            } else if (event instanceof Missed<String> missed) {
                last += (int) missed.count();
            }
        }
        return last;
    }

    private void addViolation(Log log, Opening from, String what) {
        violations.add(log + ": " + what + ", from " + from.sender + " (opening " + from.index + ", " + from.sent.size()
                + " sent): " + text(log.bySender.getOrDefault(from.sender, List.of())));
    }

    private static String text(List<Event<String>> events) {
        StringBuilder text = new StringBuilder();
        for (Event<String> event : events) {
            text.append(
                    event instanceof Received<String> received
                            ? " " + received.number()
                            : event instanceof Missed<String> missed ? " -" + missed.count() : " " + event);
        }
        return text.length() > 600 ? text.substring(0, 300) + " ... " + text.substring(text.length() - 300) : "" + text;
    }

    /**
     * Checks the events that one subscriber has received from one sender.
     *
     * @param highest the highest event number that any subscriber on a running node has received or missed
     */
    private void check(Log log, Opening from, int highest) {
        Duration begin = log.since;
        int before = (int)
                from.sent.stream().filter(sent -> sent.order() <= log.order).count();
        int last = from.ended == null ? from.sent.size() : highest;
        Set<Long> received = new TreeSet<>();
        int next = -1;
        int missed = 0;
        for (Event<String> event : log.bySender.getOrDefault(from.sender, List.of())) {
            if (event instanceof Missed<String> some) {
                missed += (int) some.count();
            } else if (event instanceof Received<String> one) {
                int number = (int) one.number();
                if (number > from.sent.size()
                        || !from.sent.get(number - 1).payload().equals(one.payload())
                        || !from.sent.get(number - 1).isFor(log.member)) {
                    addViolation(log, from, "received " + one + ", which was not sent to it");
                    return;
                }
                int first = next == -1 ? Math.min(before + 1, number) : next;
                if (next == -1
                        ? missed < forMember(log, from, first, number)
                        : !isExact(log, from, first, number, missed)) {
                    addViolation(log, from, "missed " + missed + " before " + number + ", expected from " + first);
                    return;
                }
                if (next == -1
                        && number - missed
                                <= knownBefore(
                                        from,
                                        begin,
                                        log.fromKept ? keep.multipliedBy(2).plus(CONNECTED) : CONNECTED)) {
                    addViolation(log, from, "missed " + missed + " before " + number + ", which were sent long before");
                    return;
                }
                received.add(one.number());
                next = number + 1;
                missed = 0;
            } else {
                addViolation(log, from, "cannot read " + event);
            }
        }
        if (log.at.ended == null) {
            int first = next == -1 ? before + 1 : next;
            boolean isRight = next == -1
                    ? missed >= forMember(log, from, first, last + 1)
                    : isExact(log, from, first, last + 1, missed);
            if (!isRight) {
                addViolation(log, from, "missed " + missed + " from " + first + " to the end, " + last);
            }
        }
        if (!log.isSlow && !isSmall) {
            checkDelivery(log, from, begin, received);
        }
    }

    /**
     * Returns the number of the last event that had at least this age at this time, with no fault since it was sent.
     */
    private int knownBefore(Opening from, Duration time, Duration age) {
        int known = 0;
        for (Sent sent : from.sent) {
            boolean isOld = sent.at().plus(age).compareTo(time) <= 0;
            if (!isOld || !isFaultFree(sent.at(), time)) {
                return known;
            }
            known++;
        }
        return known;
    }

    /** Whether no fault was active between two times. */
    private boolean isFaultFree(Duration begin, Duration end) {
        for (int i = 0; i < faults.size(); i++) {
            boolean hasEnded =
                    i + 1 < faults.size() && faults.get(i + 1).since().compareTo(begin) <= 0;
            if (faults.get(i).lasts() && !hasEnded && faults.get(i).since().compareTo(end) <= 0) {
                return false;
            }
        }
        return true;
    }

    /** Counts the events for this member with numbers from {@code first}, inclusive, to {@code end}, exclusive. */
    private static int forMember(Log log, Opening from, int first, int end) {
        int count = 0;
        for (int number = first; number < end && number <= from.sent.size(); number++) {
            count += from.sent.get(number - 1).isFor(log.member) ? 1 : 0;
        }
        return count;
    }

    /** Whether the missed count covers all events for this member. It may also include events for other members. */
    private static boolean isExact(Log log, Opening from, int first, int end, int missed) {
        return missed >= forMember(log, from, first, end) && missed <= Math.max(0, end - first);
    }

    private void checkDelivery(Log log, Opening from, Duration begin, Set<Long> received) {
        for (int number = 1; number <= from.sent.size(); number++) {
            Sent sent = from.sent.get(number - 1);
            if (sent.isFor(log.member)
                    && sent.at().compareTo(begin) > 0
                    && !received.contains((long) number)
                    && wasConnected(sent.at(), log.at, from)) {
                addViolation(log, from, "did not receive " + number + ", sent at " + sent.at());
                return;
            }
        }
    }

    /** Whether both nodes were up and free of faults for {@link #CONNECTED} while the event was kept. */
    private boolean wasConnected(Duration sentAt, Opening to, Opening from) {
        Duration end = sentAt.plus(keep);
        for (int i = 0; i < faults.size(); i++) {
            Duration since = faults.get(i).since();
            Duration until = i + 1 < faults.size() ? faults.get(i + 1).since() : clock.get();
            Duration faultFreeSince = since.compareTo(sentAt) > 0 ? since : sentAt;
            Duration enough = faultFreeSince.plus(CONNECTED);
            if (!faults.get(i).lasts()
                    && enough.compareTo(until) <= 0
                    && enough.compareTo(end) <= 0
                    && isUpUntil(to, enough)
                    && isUpUntil(from, enough)
                    && clockSet.stream().noneMatch(set -> isBetween(set, sentAt, enough))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isUpUntil(Opening opening, Duration time) {
        return opening.ended == null || opening.ended.compareTo(time) > 0;
    }

    private static boolean isBetween(Duration set, Duration begin, Duration end) {
        return set.plus(CLOCK_REVIEW).compareTo(begin) >= 0 && set.compareTo(end) <= 0;
    }
}
