package io.fluxgossip.benchmarks.crash;

import io.fluxgossip.benchmarks.jvm.Figure;
import io.fluxgossip.benchmarks.jvm.Jvm;
import io.fluxgossip.benchmarks.jvm.Ports;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Measures five {@link WritingMember}s, first without a crash and then after one. Measuring the live heap stops a
 * process, so the writes are timed after one crash, and the heap of one member is measured after a second one.
 *
 * @param period the time of each of the four measurements
 */
public record CrashTrial(int keys, Duration period, Consumer<String> progress) {

    private static final int MEMBERS = 5;

    private static final Figure QUIET_PUT = new Figure("Longest `put` without a crash, ms");
    private static final Figure CRASH_PUT = new Figure("After a crash, ms");
    private static final Figure QUIET_HEAP = new Figure("Peak of live heap without a crash, MB");
    private static final Figure CRASH_HEAP = new Figure("After a crash, MB");

    /**
     * Returns the figures that were measured before a process failed, if one did.
     *
     * @param otherBuild a jar whose classes take precedence
     */
    public Map<Figure, Double> measure(Optional<Path> otherBuild) throws InterruptedException {
        Jvm own = new Jvm(WritingMember.class, "512m");
        Jvm jvm = otherBuild.map(own::preferring).orElse(own);
        String port = Integer.toString(Ports.free());
        Map<Figure, Double> figures = new LinkedHashMap<>();
        List<Process> members = new ArrayList<>();
        try {
            for (int number = 0; number < MEMBERS; number++) {
                members.add(jvm.startWith(List.of("-XX:+UseG1GC"), List.of("" + number, port, "" + keys)));
                progress.accept("crash: member " + number + " holds " + answerOf(members.get(number)) + " keys");
            }
            longestPutWithin(period.dividedBy(4), members); // The JIT compilers settle.
            figures.put(QUIET_PUT, longestPutWithin(period, members));
            killLast(members);
            figures.put(CRASH_PUT, longestPutWithin(period, members));
            figures.put(QUIET_HEAP, peakHeapOf(members.get(1), period.dividedBy(4)));
            killLast(members);
            figures.put(CRASH_HEAP, peakHeapOf(members.get(1), period));
        } catch (IOException failure) {
            progress.accept("crash: " + failure.getMessage());
        } finally {
            members.forEach(Process::destroyForcibly);
        }
        progress.accept("crash: " + figures);
        return figures;
    }

    private static void killLast(List<Process> members) throws InterruptedException {
        members.removeLast().destroyForcibly().waitFor();
    }

    /** Waits, and returns the longest {@code put} of any member since the last call. */
    private static double longestPutWithin(Duration time, List<Process> members)
            throws IOException, InterruptedException {
        Thread.sleep(time.toMillis());
        long nanos = 0;
        for (Process member : members) {
            nanos = Math.max(nanos, ask(member, WritingMember.LONGEST_PUT));
        }
        return nanos / 1e6;
    }

    private static double peakHeapOf(Process member, Duration time) throws IOException {
        return ask(member, WritingMember.PEAK_HEAP + time.toMillis()) / 1e6;
    }

    private static long ask(Process member, String command) throws IOException {
        Writer input = member.outputWriter(StandardCharsets.UTF_8);
        input.write(command + "\n");
        input.flush();
        return answerOf(member);
    }

    private static long answerOf(Process member) throws IOException {
        return member.inputReader(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith(WritingMember.ANSWER))
                .mapToLong(line -> Long.parseLong(line.substring(WritingMember.ANSWER.length())))
                .findFirst()
                .orElseThrow(() -> new IOException("a member has ended"));
    }
}
