package io.fluxgossip.examples.page;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/** Results of the simulator side by side, as one HTML file that needs no server. */
public record Comparisons(Simulator simulator) {

    private static final JsonMapper JSON = new JsonMapper();

    /**
     * Two experiments that differ in one thing.
     *
     * @param title what is compared
     * @param one the options of the first experiment, by name
     * @param other the options of the second experiment
     */
    public record Pair(String title, Map<String, String> one, Map<String, String> other) {}

    /** The result of one experiment, with its label in the chart. */
    record Result(String label, Map<?, ?> result) {}

    /** Runs all experiments, and returns the content of the file. */
    public String html(List<Pair> pairs) {
        Map<String, List<Result>> results = new LinkedHashMap<>();
        pairs.forEach(pair ->
                results.put(pair.title(), List.of(result(pair.one(), pair.other()), result(pair.other(), pair.one()))));
        return PageFiles.own("comparisons.html")
                .replace("/* drawing.js */", PageFiles.own("drawing.js"))
                .replace("/* results */ {}", JSON.writeValueAsString(results).replace("</", "<\\/"));
    }

    private Result result(Map<String, String> options, Map<String, String> others) {
        StringBuilder label = new StringBuilder();
        options.forEach((name, value) -> {
            if (!value.equals(others.get(name))) {
                label.append(label.isEmpty() ? "" : ", ")
                        .append(name)
                        .append(' ')
                        .append(value);
            }
        });
        return new Result(label.toString(), JSON.readValue(simulator.run(options, done -> {}), Map.class));
    }
}
