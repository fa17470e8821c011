package io.fluxgossip.benchmarks.simulator;

import static io.fluxgossip.benchmarks.tables.NumberText.fixed;

import io.fluxgossip.benchmarks.tables.NumberText;
import io.fluxgossip.benchmarks.tables.Table;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** Measures scenarios in parallel, one per processor. Each result depends on its seed only. */
public final class StrategyCosts {

    private final List<Scenario> scenarios;
    private final PrintWriter progress;
    private final AtomicInteger done = new AtomicInteger();

    public StrategyCosts(List<Scenario> scenarios, PrintWriter progress) {
        this.scenarios = scenarios;
        this.progress = progress;
    }

    /** Returns the cost of each scenario, in their order. Starts with the last ones, which are the largest. */
    public List<Cost> measure() {
        ExecutorService workers =
                Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
        try {
            List<CompletableFuture<Cost>> running = new ArrayList<>();
            for (int i = scenarios.size() - 1; i >= 0; i--) {
                Scenario scenario = scenarios.get(i);
                running.add(CompletableFuture.supplyAsync(() -> measure(scenario), workers));
            }
            Collections.reverse(running);
            return running.stream().map(CompletableFuture::join).toList();
        } finally {
            workers.shutdownNow();
        }
    }

    private Cost measure(Scenario scenario) {
        long begin = System.nanoTime();
        Cost cost = new Trial(scenario).measure();
        progress.println(String.format(
                Locale.ROOT,
                "%d/%d %s, %d nodes, loss %.0f %%: %.1f s",
                done.incrementAndGet(),
                scenarios.size(),
                scenario.strategy(),
                scenario.nodes(),
                scenario.loss() * 100,
                (System.nanoTime() - begin) / 1e9));
        progress.flush();
        return cost;
    }

    /** Returns one table for each size of cluster and each loss. */
    public static String tables(List<Cost> costs) {
        Map<String, Table> byTitle = new LinkedHashMap<>();
        for (Cost cost : costs) {
            byTitle.computeIfAbsent(
                            title(cost.scenario()),
                            _ -> new Table(
                                    "strategy",
                                    "messages",
                                    "payloads",
                                    "bytes",
                                    "for digests",
                                    "median arrival",
                                    "worst arrival",
                                    "repaired",
                                    "idle"))
                    .row(cellsOf(cost));
        }
        return byTitle.entrySet().stream()
                .map(table -> table.getKey() + table.getValue())
                .collect(Collectors.joining("\n"));
    }

    private static String title(Scenario scenario) {
        Scenario.Course course = scenario.course();
        return "## " + fixed(0, scenario.nodes()) + " nodes, "
                + (scenario.loss() == 0 ? "nothing is lost" : fixed(0, scenario.loss() * 100) + " % is lost")
                + "\n\n" + course.updates() + " measured updates, after 1 unmeasured one, or " + course.warmUp()
                + " with a tree.\n\n";
    }

    private static List<String> cellsOf(Cost cost) {
        String atLeast = cost.endless() ? "> " : "";
        return List.of(
                "`" + cost.scenario().strategy() + "`",
                atLeast + count(cost.messages()),
                atLeast + count(cost.payloads()),
                atLeast + bytes(cost.bytes()),
                bytes(cost.digestBytes()),
                NumberText.count(cost.median()) + " ms",
                NumberText.count(cost.worst()) + " ms" + (cost.worstRepaired() ? ", repaired" : ""),
                cost.repaired() == 0 ? "none" : fixed(1, cost.repaired() * 100) + " %",
                fixed(2, cost.idle()));
    }

    private static String count(double count) {
        return count < 99.95 ? fixed(1, count) : fixed(0, count);
    }

    /** Formats a size, without decimals below 1 kB. */
    private static String bytes(double bytes) {
        return bytes < 999.5 ? fixed(0, bytes) + " B" : NumberText.bytes(bytes);
    }
}
