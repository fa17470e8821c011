package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.message.Occupancy;
import io.fluxgossip.protocol.message.Segment;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether entries fit into a {@link Replica}, by the limits of its topic and the heap budget. It also sums up
 * the received entries that did not fit, so that they are requested again only when there is room for them.
 *
 * <p>Every 30 s the node checks whether there is room for a sixteenth of the refused entries, and then requests them
 * again. With less room it does so at the 1st, 2nd, 4th, 8th... check, and with none only if some of them may have been
 * deleted or have expired. A peer asks a full node what it needs before it pushes older entries.
 */
public final class Capacity {

    /** Local events must leave {@code maxBytes} divided by this number free, as room for events that are in flight. */
    private static final int IN_FLIGHT_RESERVE_DIVISOR = 8;

    /** The keys of the deletes of one topic may take the heap budget divided by this number. */
    private static final int DELETED_KEYS_DIVISOR = 16;

    /** Heap of a dormant tombstone in a segment. */
    private static final long DORMANT_HEAP_BYTES = 40;

    /** The limits that can refuse an entry. */
    public enum Limit {
        MAX_KEYS("maxKeys"),
        MAX_BYTES("maxBytes"),
        HEAP_BUDGET("heapBudget"),
        MAX_ENTRY_BYTES("maxEntryBytes");

        private final String setting;

        Limit(String setting) {
            this.setting = setting;
        }

        public String setting() {
            return setting;
        }
    }

    /** The room that writes need in addition to the entries that they replace. */
    public record Need(long keys, long bytes, long heapBytes) {
        public static final Need NONE = new Need(0, 0, 0);

        public Need plus(Need other) {
            return new Need(keys + other.keys, bytes + other.bytes, heapBytes + other.heapBytes);
        }

        /** Subtracts another need, down to none. */
        Need minus(Need other) {
            return new Need(
                    Math.max(0, keys - other.keys),
                    Math.max(0, bytes - other.bytes),
                    Math.max(0, heapBytes - other.heapBytes));
        }

        Need times(long factor) {
            return new Need(keys * factor, bytes * factor, heapBytes * factor);
        }
    }

    private final String topic;
    private final KeyIndex keyIndex;
    private final boolean holdsEvents;
    private final Limits limits;

    /** Whether the node may hold a part of the topic, so that received entries need not fit as on an equal node. */
    private final boolean isPartial;

    private final Predicate<Entry> replacesOtherEntries;
    private int writerCount = 2;
    private @Nullable Limit limitOfLastRefusedWrite;

    // The received entries that were refused since the last call of forgetRefused: the limits that they exceeded, the
    // number of their keys, and the smallest need of a new key and of a larger value.
    private final Set<Limit> exceededLimits = EnumSet.noneOf(Limit.class);
    private long refusedKeys;
    private @Nullable Need smallestNewKey;
    private @Nullable Need smallestGrowth;

    Capacity(KeyIndex keyIndex, TopicConfig config, EntryRules rules) {
        this.topic = config.name();
        this.keyIndex = keyIndex;
        this.limits = config.limits();
        this.isPartial = config.isPartial();
        this.holdsEvents = rules.kind() == TopicKind.EVENTS;
        this.replacesOtherEntries = rules.replacesOtherCells();
    }

    /** Records the number of other members, each of which may fill the topic. Their entries stay when they depart. */
    public void setPeerCount(int peers) {
        writerCount = Math.max(writerCount, 2 + peers);
    }

    // Does it fit?

    /** Returns whether an entry of this size is within the limits if the node holds nothing else. */
    public boolean fitsAlone(int payloadBytes) {
        return payloadBytes <= limits.maxBytes()
                && keyIndex.heapAccount().estimateHeapBytes(payloadBytes) <= heapBudgetBytes();
    }

    /** Returns whether received entries would be within the limits if the node held nothing else. */
    boolean fitsAlone(Need need) {
        int shares = sharesOfReceived();
        return !exceeds(need.keys(), limits.maxKeys(), shares)
                && !exceeds(need.bytes(), limits.maxBytes(), shares)
                && need.heapBytes() <= heapBudgetBytes();
    }

    /** Returns the room that the values of a segment take by themselves. Its deletes count only as heap. */
    Need sizeOf(Segment segment) {
        HeapBudget.Account heap = keyIndex.heapAccount();
        long values = 0;
        long bytes = 0;
        long heapBytes = segment.deleted().size() * DORMANT_HEAP_BYTES;
        for (Entry entry : segment.entries()) {
            heapBytes += heap.estimateHeapBytes(entry.payloadBytes());
            if (!entry.isTombstone()) {
                values++;
                bytes += entry.payloadBytes();
            }
        }
        return new Need(values, bytes, heapBytes);
    }

    /** Returns the room that a value needs. One that is no larger than the value of its key needs none. */
    public Need needOf(Bytes key, int payloadBytes) {
        HeapBudget.Account heap = keyIndex.heapAccount();
        Entry held = keyIndex.get(key);
        if (held == null || held.isTombstone()) {
            return new Need(1, payloadBytes, heap.estimateHeapBytes(payloadBytes));
        }
        int heldBytes = held.payloadBytes();
        return payloadBytes <= heldBytes
                ? Need.NONE
                : new Need(
                        0,
                        payloadBytes - heldBytes,
                        heap.estimateHeapBytes(payloadBytes) - heap.estimateHeapBytes(heldBytes));
    }

    public boolean fits(Need need) {
        return exceededBy(need.keys(), need.bytes(), need.heapBytes(), /* isReceived= */ false) == null;
    }

    /** Returns the limit that a value would exceed; null if it fits. The key is only looked up near a limit. */
    private @Nullable Limit exceededBy(Bytes key, int payloadBytes, boolean isReceived) {
        if (exceededBy(1, payloadBytes, keyIndex.heapAccount().estimateHeapBytes(payloadBytes), isReceived) == null) {
            return null;
        }
        Need need = needOf(key, payloadBytes);
        return exceededBy(need.keys(), need.bytes(), need.heapBytes(), isReceived);
    }

    private @Nullable Limit exceededBy(long keys, long bytes, long heapBytes, boolean isReceived) {
        int shares = isReceived ? sharesOfReceived() : 1;
        if (keys > 0 && exceeds(valueCount() + keys, limits.maxKeys(), shares)) {
            return Limit.MAX_KEYS;
        }
        if (bytes > 0 && exceeds(keyIndex.bytes() + bytes, usableBytes(), shares)) {
            return Limit.MAX_BYTES;
        }
        HeapBudget.Account heap = keyIndex.heapAccount();
        boolean fits = heapBytes <= 0
                || heap.fits(heapBytes, /* mayUseReserve= */ keys == 0)
                || (isReceived && !isPartial && !holdsEvents && heap.fitsInSomeOrder(heapBytes));
        return fits ? null : Limit.HEAP_BUDGET;
    }

    /**
     * Returns how many times the limits of the topic apply to received entries. Each member may have filled the topic
     * by itself, and refusing its successful writes would keep the nodes apart. Only the two sides of one partition may
     * reach into the second half of the heap budget, so that a large cluster starves no other topic.
     */
    private int sharesOfReceived() {
        if (isPartial) {
            return 1;
        }
        return keyIndex.heapAccount().budget().isHalfUsed() ? 2 : writerCount;
    }

    private static boolean exceeds(long amount, long limit, int shares) {
        return (amount - 1) / shares >= limit;
    }

    private long usableBytes() {
        return limits.maxBytes() - (holdsEvents ? limits.maxBytes() / IN_FLIGHT_RESERVE_DIVISOR : 0);
    }

    /**
     * Returns the used share of the topic's tightest limit. At 1, new keys are refused and events wait. A thread other
     * than that of the core may get a slightly outdated value.
     */
    public double usedShare() {
        double ofBytes = (double) keyIndex.bytes() / usableBytes();
        return Math.max(
                ofBytes,
                holdsEvents ? keyIndex.heapAccount().usedShareOfEvents() : (double) valueCount() / limits.maxKeys());
    }

    private int valueCount() {
        return keyIndex.size() - keyIndex.tombstoneCount();
    }

    /** Returns whether there is room for another key. */
    public boolean hasRoom() {
        HeapBudget.Account heap = keyIndex.heapAccount();
        return valueCount() < limits.maxKeys()
                && keyIndex.bytes() < limits.maxBytes()
                && heap.fits(heap.estimateHeapBytes(0), /* mayUseReserve= */ holdsEvents);
    }

    /** Returns whether the entries could not double in size within {@code maxBytes} and the heap budget. */
    public boolean isHalfFull() {
        return keyIndex.bytes() > limits.maxBytes() / 2
                || keyIndex.heapAccount().isHalfFull();
    }

    /** Returns how many bytes the keys of deletes may take. They leave the last part of the heap budget to values. */
    public long bytesForKeysOfDeletes() {
        return isHeapNearlyFull() ? 0 : Math.min(limits.maxBytes(), heapBudgetBytes() / DELETED_KEYS_DIVISOR);
    }

    public boolean isHeapNearlyFull() {
        return keyIndex.heapAccount().budget().isNearlyFull();
    }

    /**
     * Checks a local write. A delete is subject only to {@code maxEntryBytes}.
     *
     * @throws WriteRefusedException if the write exceeds a limit
     */
    void check(PendingWrite write) {
        refuseIfExceeded(limitAgainst(write), write.payloadBytes());
    }

    /** Returns the room that local writes to different keys need together, less the room that they free. */
    public Need needOf(List<PendingWrite> step) {
        HeapBudget.Account heap = keyIndex.heapAccount();
        Need total = Need.NONE;
        for (PendingWrite write : step) {
            Entry held = keyIndex.get(write.key());
            if (held != null && !held.isTombstone()) {
                total = total.plus(new Need(-1, -held.payloadBytes(), -heap.estimateHeapBytes(held.payloadBytes())));
            }
            if (write.value() != null) {
                total = total.plus(new Need(1, write.payloadBytes(), heap.estimateHeapBytes(write.payloadBytes())));
            }
        }
        return total;
    }

    /**
     * Checks local writes to different keys together.
     *
     * @throws WriteRefusedException if they exceed a limit
     */
    public void checkStep(List<PendingWrite> step) {
        int largest = step.stream().mapToInt(PendingWrite::payloadBytes).max().orElse(0);
        Need need = needOf(step);
        Limit limit = isTooLarge(largest)
                ? Limit.MAX_ENTRY_BYTES
                : exceededBy(need.keys(), need.bytes(), need.heapBytes(), /* isReceived= */ false);
        refuseIfExceeded(limit, largest);
    }

    private void refuseIfExceeded(@Nullable Limit limit, int payloadBytes) {
        if (limit != null) {
            limitOfLastRefusedWrite = limit;
            throw switch (limit) {
                case MAX_ENTRY_BYTES ->
                    WriteRefusedException.entryTooLarge(topic, payloadBytes, limits.maxEntryBytes());
                case MAX_KEYS -> WriteRefusedException.topicFull(topic, limits.maxKeys());
                case MAX_BYTES -> WriteRefusedException.topicTooLarge(topic, limits.maxBytes());
                case HEAP_BUDGET -> WriteRefusedException.outOfMemory(topic, heapBudgetBytes());
            };
        }
    }

    private @Nullable Limit limitAgainst(PendingWrite write) {
        if (isTooLarge(write.payloadBytes())) {
            return Limit.MAX_ENTRY_BYTES;
        }
        return write.needsRoom() ? exceededBy(write.key(), write.payloadBytes(), /* isReceived= */ false) : null;
    }

    /** Returns the limit for which {@link #check} has last thrown. Its exception does not tell the heap from bytes. */
    public Limit limitOfLastRefusedWrite() {
        return Objects.requireNonNull(limitOfLastRefusedWrite, "no write was refused");
    }

    boolean isTooLarge(int payloadBytes) {
        return payloadBytes > limits.maxEntryBytes();
    }

    private long heapBudgetBytes() {
        return keyIndex.heapAccount().budget().maxBytes();
    }

    // Refused entries

    /** Returns whether there is room for a received value, and records it as refused otherwise. */
    boolean admit(Entry entry) {
        Limit limit = exceededBy(entry.key(), entry.payloadBytes(), /* isReceived= */ true);
        if (limit == null || isAdmittedAsReplacement(entry)) {
            return true;
        }
        exceededLimits.add(limit);
        Need need = needOf(entry.key(), entry.payloadBytes());

        if (!keyIndex.histories().isRefused(entry.key().longHash())) {
            refusedKeys++;
        }
        if (need.keys() > 0) {
            smallestNewKey = smaller(need, smallestNewKey);
        } else {
            smallestGrowth = smaller(need, smallestGrowth);
        }
        return false;
    }

    private boolean isAdmittedAsReplacement(Entry entry) {
        return valueCount() / writerCount < limits.maxKeys()
                && keyIndex.bytes() / writerCount < limits.maxBytes()
                && keyIndex.heapAccount().budget().hasRoomWithReserve()
                && replacesOtherEntries.test(entry);
    }

    private static Need smaller(Need one, @Nullable Need other) {
        return other == null || one.bytes() < other.bytes() ? one : other;
    }

    /** Forgets which writes were refused, so that peers send them again. */
    public void forgetRefused() {
        keyIndex.histories().forgetRefused();
        exceededLimits.clear();
        refusedKeys = 0;
        smallestNewKey = null;
        smallestGrowth = null;
    }

    /** Returns whether a received entry was refused for lack of room, since {@link Capacity#forgetRefused}. */
    public boolean hasRefusedForRoom() {
        return !exceededLimits.isEmpty();
    }

    /** Returns the number of keys whose entries were refused for lack of room. Some may be counted repeatedly. */
    public long refusedKeys() {
        return refusedKeys;
    }

    /** Returns whether there is room for this number of entries like the smallest refused one. */
    public boolean hasRoomForRefused(long count) {
        return Stream.of(smallestNewKey, smallestGrowth)
                .filter(Objects::nonNull)
                .map(need -> need.times(count))
                .anyMatch(all -> exceededBy(all.keys(), all.bytes(), all.heapBytes(), /* isReceived= */ true) == null);
    }

    /** Names each limit that has caused a refusal, with its value and its setting. */
    public String describeExceededLimits() {
        if (!hasRefusedForRoom()) {
            return describe(Limit.MAX_ENTRY_BYTES) + ", or the transport's maxMessageBytes";
        }
        return exceededLimits.stream().map(this::describe).collect(Collectors.joining(", and "));
    }

    /** Returns the value of a limit, and its setting. */
    public String describe(Limit limit) {
        return switch (limit) {
            case MAX_KEYS -> limits.maxKeys() + " keys (maxKeys)";
            case MAX_BYTES -> limits.maxBytes() + " bytes (maxBytes)";
            case HEAP_BUDGET -> heapBudgetBytes() + " bytes of heap for all topics (NodeSpec.heapBudget)";
            case MAX_ENTRY_BYTES -> limits.maxEntryBytes() + " bytes for one entry (maxEntryBytes)";
        };
    }

    /** Returns how much this node holds. */
    public Occupancy occupancy() {
        HeapBudget budget = keyIndex.heapAccount().budget();
        return new Occupancy(
                valueCount(), keyIndex.bytes(), Math.min(budget.usedBytes(), budget.bytesForLargeTopics()));
    }

    /** Returns whether the limits that have caused refusals allow as much as a member holds. */
    public boolean allows(Occupancy member) {
        return exceededLimits.stream().allMatch(limit -> switch (limit) {
            case MAX_KEYS -> !exceeds(member.keys(), limits.maxKeys(), sharesOfReceived());
            case MAX_BYTES -> !exceeds(member.bytes(), limits.maxBytes(), sharesOfReceived());
            case HEAP_BUDGET -> keyIndex.heapAccount().budget().bytesForLargeTopics() >= member.heapBytes();
            case MAX_ENTRY_BYTES -> throw new AssertionError("only a lack of room is recorded");
        });
    }

    /** Returns whether refused writes may have been deleted or have expired, without this node knowing which. */
    public boolean areRefusalsStale() {
        return keyIndex.histories().areRefusalsStale();
    }

    /** Returns whether so many writes were refused that not all of their versions are remembered. */
    public boolean hasUntrackedRefusals() {
        return keyIndex.histories().hasUntrackedRefusals();
    }

    /**
     * Charges all present and future entries to a heap budget, which applies in addition to the limits of the topic.
     */
    public void chargeTo(HeapBudget budget, HeapBudget.Kind kind) {
        keyIndex.chargeTo(budget.openAccount(kind));
    }

    /**
     * Charges the heap budget for the keys and elements into which the entries of a merging topic are grouped, and for
     * the deleted cells that its readers still see.
     */
    public void chargeMerged(int keys, int elements, int keptCells, long keptPayloadBytes) {
        keyIndex.heapAccount().setMerged(keys, elements, keptCells, keptPayloadBytes);
    }

    /** Returns the memory of the entries to the heap budget. Called when the topic is closed. */
    public void releaseBudget() {
        keyIndex.heapAccount().close();
    }
}
