package io.fluxgossip.mvstore;

import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.store.EntryRules;
import io.fluxgossip.protocol.store.JournalReader;
import io.fluxgossip.rsocket.wire.MalformedFrameException;
import io.fluxgossip.rsocket.wire.Origins;
import io.fluxgossip.storage.Storage;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/** Fuzz target: a record of a journal is refused, or is restored to a replica that a core can open. */
public final class RecordFuzzer {

    private static final NodeId SELF = new NodeId("self", 1);
    private static final long NOW = 1_800_000_000_000L;

    /** Size of the checksum and the time, which precede the message in a record. */
    private static final int HEAD_BYTES = 12;

    private RecordFuzzer() {}

    /** The input is the message. Its last bytes also serve as the head of the record, whose checksum is not tested. */
    public static void fuzzerTestOneInput(byte[] input) {
        if (input.length < HEAD_BYTES) {
            RecordFormat.isWhole(input);
            return;
        }
        byte[] bytes = ByteBuffer.allocate(HEAD_BYTES + input.length)
                .put(input, input.length - HEAD_BYTES, HEAD_BYTES)
                .put(input)
                .array();
        Storage.JournalRecord record;
        try {
            record = RecordFormat.read(1, bytes, new Origins());
        } catch (MalformedFrameException | IllegalStateException refused) {
            return;
        }
        JournalReader reader = new JournalReader(SELF);
        reader.read(record.state(), Math.min(NOW, record.writtenMillis()));
        reader.read(record.state(), NOW);
        reader.hideExpired(NOW);
        reader.finish();
        GossipCore core = new GossipCore(NodeConfig.of(SELF), new SplittableRandom(1));
        TopicConfig durable = TopicConfig.of("t").withFsync(Fsync.eachWrite());
        core.open(NOW, durable, reader.replicaFor(durable, EntryRules.VALUES));
    }
}
