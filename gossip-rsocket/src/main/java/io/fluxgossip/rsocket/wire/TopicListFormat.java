package io.fluxgossip.rsocket.wire;

import io.fluxgossip.model.TopicInfo;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.TopicList;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Writes and reads a {@link TopicList}. */
final class TopicListFormat {

    private static final int TOPICS = 1 << Tags.SHIFT | Tags.LENGTH;

    private static final int FAILURES = 2 << Tags.SHIFT | Tags.LENGTH;
    private static final int HAS_FAILURES = 3 << Tags.SHIFT | Tags.VARINT;

    private static final int MEMBER = 1 << Tags.SHIFT | Tags.LENGTH;
    private static final int AGE = 2 << Tags.SHIFT | Tags.VARINT;

    private static final int NAME = 1 << Tags.SHIFT | Tags.LENGTH;
    private static final int KIND = 2 << Tags.SHIFT | Tags.VARINT;
    private static final int MODE = 3 << Tags.SHIFT | Tags.LENGTH;
    private static final int KEYS = 4 << Tags.SHIFT | Tags.VARINT;
    private static final int BYTES = 5 << Tags.SHIFT | Tags.VARINT;
    private static final int WRITABLE = 6 << Tags.SHIFT | Tags.VARINT;
    private static final int TTL = 7 << Tags.SHIFT | Tags.VARINT;
    private static final int NOT_READY = 8 << Tags.SHIFT | Tags.VARINT;
    private static final int NO_LONGER_READABLE = 9 << Tags.SHIFT | Tags.VARINT;
    private static final int ORDERED = 10 << Tags.SHIFT | Tags.VARINT;

    private static final int MAX_MODE_BYTES = 3 * TopicList.MAX_MODE_CHARS;

    /** The kinds by their numbers on the wire. */
    private static final List<TopicInfo.Kind> KINDS = List.of(
            TopicInfo.Kind.VALUES,
            TopicInfo.Kind.COUNTERS,
            TopicInfo.Kind.SETS,
            TopicInfo.Kind.SIBLINGS,
            TopicInfo.Kind.EVENTS);

    private TopicListFormat() {}

    static void write(TopicList list, FieldWriter out) {
        list.topics().forEach(topic -> out.nested(TOPICS, topic, (info, fields) -> writeTopic(info, list, fields)));
        List<TopicList.Failure> failed = list.failed();
        if (failed != null) {
            failed.forEach(failure -> out.nested(FAILURES, failure, TopicListFormat::writeFailure));
            out.flag(HAS_FAILURES, true);
        }
    }

    private static void writeFailure(TopicList.Failure failure, FieldWriter out) {
        out.nested(MEMBER, failure.member(), MemberStateFormat::write).number(AGE, failure.ageMillis());
    }

    private static void writeTopic(TopicInfo topic, TopicList list, FieldWriter out) {
        out.text(NAME, topic.name())
                .number(KIND, KINDS.indexOf(topic.kind()))
                .text(MODE, topic.mode())
                .number(KEYS, topic.keys())
                .number(BYTES, topic.bytes())
                .flag(WRITABLE, topic.isWritable())
                .number(TTL, topic.ttlMillis())
                .flag(NOT_READY, list.notReady().contains(topic.name()))
                .flag(NO_LONGER_READABLE, list.noLongerReadable().contains(topic.name()))
                .flag(ORDERED, topic.isOrdered());
    }

    static TopicList read(FieldReader in) {
        List<TopicInfo> topics = new ArrayList<>();
        List<TopicList.Failure> failed = new ArrayList<>();
        Set<String> notReady = new HashSet<>();
        Set<String> noLongerReadable = new HashSet<>();
        boolean hasFailures = false;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case TOPICS ->
                    in.nested(fields -> readTopic(fields, notReady, noLongerReadable))
                            .ifPresent(topics::add);
                case FAILURES -> failed.add(in.nested(TopicListFormat::readFailure));
                case HAS_FAILURES -> hasFailures = in.flag();
                default -> in.skip(tag);
            }
        }
        return new TopicList(topics, hasFailures ? failed : null, notReady, noLongerReadable);
    }

    private static TopicList.Failure readFailure(FieldReader in) {
        MemberState member = null;
        long ageMillis = 0;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case MEMBER -> member = in.nested(MemberStateFormat::read);
                case AGE -> ageMillis = in.number("age of a failure");
                default -> in.skip(tag);
            }
        }
        return new TopicList.Failure(in.required("failed member", member), ageMillis);
    }

    /** Returns empty for a topic without a name, or of a kind that a later version has added. */
    private static Optional<TopicInfo> readTopic(FieldReader in, Set<String> notReady, Set<String> noLongerReadable) {
        String name = "";
        int kind = 0;
        String mode = "";
        long keys = 0;
        long bytes = 0;
        boolean isWritable = false;
        long ttlMillis = 0;
        boolean isOrdered = false;
        boolean isReady = true;
        boolean isNoLongerReadable = false;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case NAME -> name = in.topic();
                case KIND -> kind = in.intNumber("kind of a topic");
                case MODE -> mode = in.text("mode of a topic", MAX_MODE_BYTES);
                case KEYS -> keys = in.number("keys of a topic");
                case BYTES -> bytes = in.number("bytes of a topic");
                case WRITABLE -> isWritable = in.flag();
                case NOT_READY -> isReady = !in.flag();
                case NO_LONGER_READABLE -> isNoLongerReadable = in.flag();
                case ORDERED -> isOrdered = in.flag();
                case TTL -> ttlMillis = in.number("lifetime of a topic");
                default -> in.skip(tag);
            }
        }
        if (name.isEmpty() || kind >= KINDS.size()) {
            return Optional.empty();
        }
        if (!isReady) {
            notReady.add(name);
        }
        if (isNoLongerReadable) {
            noLongerReadable.add(name);
        }
        return Optional.of(new TopicInfo(name, KINDS.get(kind), mode, keys, bytes, isWritable, ttlMillis, isOrdered));
    }
}
