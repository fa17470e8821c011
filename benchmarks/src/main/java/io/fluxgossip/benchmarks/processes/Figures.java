package io.fluxgossip.benchmarks.processes;

import io.fluxgossip.benchmarks.jvm.Figure;
import java.util.List;

/**
 * The results of a trial with processes. A delay ends when the last subscriber on another node has the update.
 */
public final class Figures {

    /** Median delay at 500 updates a second, unless the {@link Kind} has another rate. */
    public static final Figure MEDIAN = new Figure("median, ms");

    /** 99th percentile of the delays of {@link #MEDIAN}. */
    public static final Figure P99 = new Figure("99 %, ms");

    /** Median delay of events under load. State has the whole {@link LoadCurve}. */
    public static final Figure BUSY_MEDIAN = new Figure("median at 20,000/s, ms");

    /** 99th percentile of the delays of {@link #BUSY_MEDIAN}. */
    public static final Figure BUSY_P99 = new Figure("99 % at 20,000/s, ms");

    /** CPU time of the JIT compilers of all processes, from their start to the end of the warm-up. */
    public static final Figure COMPILING = new Figure("compiling, s");

    /** CPU time of all processes per update, at 500 updates a second. */
    public static final Figure CPU = new Figure("CPU, ms/update");

    /** Rate of single writes from one thread. NaN if an update was lost. */
    public static final Figure BURST = new Figure("burst, updates/s", true);

    /** Rate of single writes from eight threads. NaN if an update was lost. */
    public static final Figure PARALLEL_BURST = new Figure("burst, 8 threads", true);

    /** Resident memory of a receiving process after its first updates. NaN on systems other than Linux. */
    public static final Figure MEMORY = new Figure("memory, MB");

    /** Share of the offered updates that the writer has made while a process stood still. */
    public static final Figure WRITTEN = new Figure("writes made meanwhile, %", true);

    /** Longest delay at a healthy process while another one stood still. */
    public static final Figure HEALTHY_DELAY = new Figure("longest delay at the healthy one, ms");

    /** Bytes on the loopback interface per update, at 500 updates a second. NaN on systems other than Linux. */
    public static final Figure BYTES = new Figure("bytes/update");

    /** Time from the start of a node until it holds the whole map. */
    public static final Figure JOIN_TIME = new Figure("time, s");

    /** Heap of the node that has joined, after a collection. */
    public static final Figure HEAP = new Figure("heap, MB");

    /** CPU time of one read. */
    public static final Figure READ = new Figure("CPU, ns");

    /** Number of written updates that have not reached all subscribers. */
    public static final Figure LOST = new Figure("lost");

    /** The figures by which libraries are ranked. */
    public static final List<Figure> COMPARED = List.of(
            MEDIAN,
            P99,
            BUSY_MEDIAN,
            BUSY_P99,
            CPU,
            BURST,
            PARALLEL_BURST,
            MEMORY,
            WRITTEN,
            HEALTHY_DELAY,
            BYTES,
            COMPILING,
            JOIN_TIME,
            HEAP,
            READ);

    private Figures() {}

    /** Returns the figure of one point of the {@link LoadCurve}. */
    public static Figure medianAt(int load) {
        return new Figure("median at " + load + "/s, ms");
    }
}
