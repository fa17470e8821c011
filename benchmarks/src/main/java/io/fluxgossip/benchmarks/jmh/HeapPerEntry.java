package io.fluxgossip.benchmarks.jmh;

import io.fluxgossip.benchmarks.jvm.Heap;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.wire.Frame;
import io.fluxgossip.rsocket.wire.FrameReader;
import io.fluxgossip.rsocket.wire.FrameWriter;
import io.fluxgossip.rsocket.wire.Origins;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.lang.ref.Reference;
import java.util.function.Consumer;

/** The heap that one entry of a replica needs: a key of 16 bytes, a value of 64, and the objects around them. */
final class HeapPerEntry {

    private static final int ENTRIES_PER_PUSH = 1_000;

    private HeapPerEntry() {}

    /** Bytes of heap per entry of a node that has written them itself. */
    static double written(int keys) {
        return perEntry(keys, core -> {
            for (int key = 0; key < keys; key++) {
                core.write(Cores.NOW, Cores.TOPIC, Cores.key(key), Cores.value());
            }
        });
    }

    /** Bytes of heap per entry of a node that has received them from a peer. */
    static double received(int keys) {
        return perEntry(keys, core -> {
            Origins origins = new Origins();
            for (int key = 0; key < keys; key += ENTRIES_PER_PUSH) {
                Message.Push push = Cores.push(Cores.THERE, key, keys, key, Math.min(ENTRIES_PER_PUSH, keys - key));
                core.receive(Cores.NOW, Cores.THERE, (Message.Push) overTheWire(push, origins));
            }
        });
    }

    private static Message overTheWire(Message.Push push, Origins origins) {
        ByteBuf bytes = new FrameWriter(new Frame.Tell(push)).write(UnpooledByteBufAllocator.DEFAULT);
        try {
            return ((Frame.Tell) FrameReader.read(bytes, origins)).message();
        } finally {
            bytes.release();
        }
    }

    /** Measures the heap with the replica first, so that memory released by earlier work cannot make it negative. */
    private static double perEntry(int keys, Consumer<GossipCore> fill) {
        long filled = heapWithReplica(keys, fill);
        return (double) (filled - Heap.reachableBytes()) / keys;
    }

    private static long heapWithReplica(int keys, Consumer<GossipCore> fill) {
        GossipCore core = Cores.linked(Cores.HERE, Cores.THERE);
        try {
            fill.accept(core);
            long bytes = Heap.reachableBytes();
            check(core, keys);
            return bytes;
        } finally {
            Reference.reachabilityFence(core);
        }
    }

    private static void check(GossipCore core, int keys) {
        int held = core.replica(Cores.TOPIC).size();
        if (held != keys || core.replica(Cores.TOPIC).digest().isEmpty()) {
            throw new IllegalStateException("it holds " + held + " keys of " + keys + ", or has gaps");
        }
    }
}
