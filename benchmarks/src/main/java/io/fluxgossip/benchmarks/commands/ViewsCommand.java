package io.fluxgossip.benchmarks.commands;

import io.fluxgossip.benchmarks.tables.ViewTables;
import io.fluxgossip.benchmarks.views.FilterRates;
import io.fluxgossip.benchmarks.views.ViewCosts;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** What a change costs in views. */
@Command(
        name = "views",
        description =
                "Measure decodes, allocations and heap of views with 10,000 and 1,000,000 keys, and compare a filter"
                        + " with Hazelcast's continuous query cache. Takes three minutes and needs -Xmx4g.",
        mixinStandardHelpOptions = true)
final class ViewsCommand extends TablesCommand<ViewsCommand.Found> {

    /** The rows of both tables. */
    record Found(List<ViewCosts.Row> costs, List<FilterRates.Row> rates) {}

    @Override
    Found measure(CommandSpec command) {
        Progress progress = Progress.of(command);
        List<ViewCosts.Row> costs = new ArrayList<>();
        for (ViewCosts.Pipeline pipeline : ViewCosts.Pipeline.values()) {
            progress.accept("views: " + pipeline);
            costs.add(ViewCosts.measure(pipeline, 10_000, 1));
            costs.add(ViewCosts.measure(pipeline, 1_000_000, 1));
        }
        costs.add(ViewCosts.measure(ViewCosts.Pipeline.FILTER, 10_000, 1_000));
        progress.accept("views: rates");
        return new Found(costs, FilterRates.measure(100_000));
    }

    @Override
    String tables(Found found) {
        return ViewTables.of(found.costs(), found.rates());
    }
}
