package io.fluxgossip.examples.cli;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Held;
import io.fluxgossip.MemberTopics;
import io.fluxgossip.NotHeldException;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSettings;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NotHandedOverException;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.TopicInfo;
import io.fluxgossip.model.TopicInfo.Kind;
import io.fluxgossip.model.Version;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The cluster as a command sees it: the reports of the members, and topics whose keys and values are plain bytes. */
final class ObservedCluster {

    private static final Codec<Bytes> BYTES = new Codec<>() {
        @Override
        public Bytes encode(Bytes bytes) {
            return bytes;
        }

        @Override
        public Bytes decode(Bytes bytes) {
            return bytes;
        }
    };

    private final GossipNode node;
    private final Duration timeout;
    private final Consumer<String> warnings;
    private final List<MemberTopics> reports;

    /** Asks the members for their topics, and warns of those that do not report them. */
    ObservedCluster(GossipNode node, Duration timeout, Consumer<String> warnings) {
        this.node = node;
        this.timeout = timeout;
        this.warnings = warnings;
        this.reports = await(node.topicsOfMembers().collectList(), "the members have not answered")
                .orElseThrow();
        warnOf(MemberTopics.Status.NO_ANSWER, "no answer from ");
        warnOf(
                MemberTopics.Status.EARLIER_VERSION,
                "members of an earlier version do not report their topics, and count this command as a member, so"
                        + " their Ack.all() and converged() may wait for it: ");
    }

    private void warnOf(MemberTopics.Status status, String text) {
        List<String> names = reports.stream()
                .filter(report -> report.status() == status)
                .map(report -> report.member().name())
                .toList();
        if (!names.isEmpty()) {
            warnings.accept(text + String.join(", ", names));
        }
    }

    List<MemberTopics> reports() {
        return reports;
    }

    private List<TopicInfo> reportsOf(String topic) {
        return reports.stream()
                .flatMap(report -> report.topics().stream())
                .filter(info -> info.name().equals(topic))
                .toList();
    }

    /** Returns the reported kind. Values are assumed if only members that cannot report may have the topic open. */
    Kind kindOf(String topic) {
        List<Kind> kinds =
                reportsOf(topic).stream().map(TopicInfo::kind).distinct().toList();
        if (kinds.size() > 1) {
            throw new CommandFailedException("the members have opened topic '" + topic + "' as " + kinds);
        }
        if (kinds.isEmpty() && reports.stream().noneMatch(one -> one.status() == MemberTopics.Status.EARLIER_VERSION)) {
            throw notOpen(topic);
        }
        return kinds.isEmpty() ? Kind.VALUES : kinds.get(0);
    }

    private CommandFailedException notOpen(String topic) {
        return new CommandFailedException(
                "no member has topic '" + topic + "' open, or " + node.id().name() + " may not read it");
    }

    static String nameOf(Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    /** Opens a topic that has keys, and waits until it holds what the members hold. */
    ReadableTopic<Bytes, ?> readable(String name) {
        return ready(
                switch (kindOf(name)) {
                    case VALUES -> values(name);
                    case COUNTERS -> node.topic(unlimited(TopicSpec.counter(name, BYTES)));
                    case SETS -> node.topic(unlimited(TopicSpec.set(name, BYTES, BYTES)));
                    case SIBLINGS -> node.topic(unlimited(TopicSpec.siblings(name, BYTES, BYTES)));
                    case EVENTS ->
                        throw new CommandFailedException("topic '" + name + "' has events, which watch shows");
                });
    }

    EventTopic<Bytes> events(String name) {
        return node.topic(unlimited(TopicSpec.events(name, BYTES)));
    }

    private Topic<Bytes, Bytes> values(String name) {
        return node.topic(unlimited(TopicSpec.of(name, BYTES, BYTES)));
    }

    private static <S extends TopicSettings<S>> S unlimited(S spec) {
        return spec.maxKeys(Integer.MAX_VALUE).maxBytes(Long.MAX_VALUE).maxEntryBytes(Limits.MAX_ENTRY_BYTES);
    }

    private <T extends ReplicatedTopic> T ready(T topic) {
        await(topic.ready(), "topic '" + topic.name() + "' has not arrived");
        return topic;
    }

    /**
     * Writes to a topic of values, and waits until the members that have it open hold the write. The topic is read
     * first, so that the write is newer than the present value whatever the clock of this machine says.
     */
    ObjectNode write(String name, Function<Topic<Bytes, Bytes>, Mono<Version>> write) {
        if (kindOf(name) != Kind.VALUES) {
            throw new CommandFailedException(
                    "topic '" + name + "' has " + nameOf(kindOf(name)) + "; only values can be written");
        }
        if (name.startsWith("shards/")) {
            throw new CommandFailedException("topic '" + name + "' belongs to a singleton or to shards");
        }
        if (!reportsOf(name).stream().allMatch(TopicInfo::isWritable)) {
            throw new CommandFailedException(node.id().name() + " has no right to write to topic '" + name + "'");
        }
        Topic<Bytes, Bytes> topic = ready(values(name));
        Held held = write.apply(topic)
                .flatMap(version -> topic.whenHeldBy(version, Ack.holders(), timeout))
                .onErrorMap(NotHeldException.class, this::describe)
                .blockOptional()
                .orElseThrow();
        ObjectNode result =
                Output.row().put("topic", name).put("version", held.version().toString());
        ArrayNode holders = result.putArray("heldBy");
        held.by().stream()
                .filter(member -> !member.equals(node.id().name()))
                .sorted()
                .forEach(holders::add);
        if (holders.isEmpty()) {
            throw notOpen(name);
        }
        return result.put("result", "held by " + holders.size() + (holders.size() == 1 ? " member" : " members"));
    }

    /**
     * Replaces the library's message, which says that the write stays on this node: the copy of a command is lost when
     * the command exits.
     */
    private CommandFailedException describe(NotHeldException failure) {
        Held held = failure.held();
        List<String> holders = held.by().stream()
                .filter(member -> !member.equals(node.id().name()))
                .sorted()
                .toList();
        return new CommandFailedException("the write is held by " + (holders.isEmpty() ? "no member" : holders)
                + ", and not by " + held.missing()
                + (held.missing().containsValue(Receipt.FULL) ? "; the log of a full member names its limit" : ""));
    }

    /** Switches the mode of a topic, and leaves when the members have received the switch. */
    void switchMode(String name, Function<ReplicatedTopic, Mono<Mode>> change) {
        ReplicatedTopic topic = kindOf(name) == Kind.EVENTS ? ready(events(name)) : readable(name);
        change.apply(topic)
                .then(node.leave(timeout))
                .onErrorMap(
                        NotHandedOverException.class,
                        late -> new CommandFailedException(
                                "not all members have accepted the switch, which needs the right to write "
                                        + Rights.MODES + ": " + late.getMessage()))
                .block();
    }

    /** Prints a warning when the last member fails or leaves, and when a member is available again. */
    Disposable reportConnection() {
        return node.members()
                .map(event -> node.currentMembers().isEmpty())
                .startWith(false)
                .distinctUntilChanged()
                .skip(1)
                .subscribe(isAlone ->
                        warnings.accept(isAlone ? "no member is left; waiting for one" : "a member is back"));
    }

    private <T> Optional<T> await(Mono<T> result, String complaint) {
        return result.timeout(
                        timeout,
                        Mono.error(() -> new CommandFailedException(
                                complaint + " within " + timeout.toMillis() + " ms (--timeout)")))
                .blockOptional();
    }
}
