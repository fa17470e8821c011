package io.fluxgossip.benchmarks.jmh;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.protocol.Answered;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.message.Message;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Shows whether the cost of frequent operations grows with the amount of data. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class FlatBenchmark {

    /** Cores that are filled with a given amount of data. */
    @State(Scope.Benchmark)
    public static class Held {

        /** The number of keys and of the origins that have written them, as {@code KEYSxORIGINS}. */
        @Param({"1000x3", "1000x1000", "1000000x3", "1000000x1000"})
        public String held = "";

        private final GossipCore alone = Cores.alone(Cores.HERE);
        private final GossipCore linked = Cores.linked(Cores.HERE, Cores.THERE);
        private IdlePair pair = new IdlePair(List.of());
        private final HotKeys keys = new HotKeys();
        private final Bytes value = Cores.value();

        /** Fills all cores with the same entries. */
        @Setup
        public void fill() {
            int times = held.indexOf('x');
            int count = Integer.parseInt(held.substring(0, times));
            List<Message.Push> history = Cores.history(count, Integer.parseInt(held.substring(times + 1)));
            Cores.fill(alone, Cores.THERE, history);
            Cores.fill(linked, Cores.THERE, history);
            pair = new IdlePair(history);
        }
    }

    /** A write by a node without peers. */
    @Benchmark
    public List<Effect> put(Held held) {
        return held.alone
                .write(Cores.NOW, Cores.TOPIC, held.keys.next(), held.value)
                .effects();
    }

    /** A write and its push to one peer. */
    @Benchmark
    public List<Effect> push(Held held) {
        List<Effect> effects = held.linked
                .write(Cores.NOW, Cores.TOPIC, held.keys.next(), held.value)
                .effects();
        held.linked.ready(Cores.NOW, Cores.THERE);
        return effects;
    }

    /** An exchange between two equal replicas: timer, request and answer. */
    @Benchmark
    public Message.Answer idleExchange(Held held) {
        return held.pair.exchange();
    }

    /** The lower bound for {@link #idleExchange}: only allocates its messages and effects. */
    @Benchmark
    public Answered idleFrames() {
        return IdlePair.frames();
    }
}
