package io.fluxgossip.examples.cli;

import io.fluxgossip.simulator.Convergence;
import io.fluxgossip.simulator.Convergence.Band;
import io.fluxgossip.simulator.Convergence.Spread;
import io.fluxgossip.simulator.LogisticModel;
import io.fluxgossip.simulator.LogisticModel.Point;
import io.fluxgossip.simulator.MessageKind;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The output of {@code simulate --json}. Times are in milliseconds, and null if a node was not reached. The same
 * arguments give the same output on each machine.
 */
final class ConvergenceJson {

    private static final double DIGITS = 1e6;

    private ConvergenceJson() {}

    static ObjectNode of(ObjectNode parameters, Convergence convergence, LogisticModel model) {
        ObjectNode out = object();
        out.set("parameters", parameters);
        out.put("runs", convergence.runs()).put("complete", rounded(convergence.complete()));
        out.set("time", spread(convergence.time()));
        out.set("rounds", spread(convergence.rounds()));
        out.set("meanReception", spread(convergence.meanReception()));
        out.set("reception", spread(convergence.receptions()));
        out.put("residue", rounded(convergence.residue()));
        out.set("messages", byKind(convergence.messages()));
        out.put("messagesPerUpdate", rounded(convergence.messagesPerUpdate()));
        out.put("payloads", rounded(convergence.payloads()))
                .put("duplicates", rounded(convergence.duplicates()))
                .put("rmr", rounded(convergence.redundancy()));
        out.set("hops", spread(convergence.hops()));
        out.put("meanHops", rounded(convergence.meanHops()));
        out.set("bytes", byKind(convergence.bytes()));
        out.set("curve", points(convergence.curve()));
        out.set("bands", bands(convergence.bands()));
        out.set("model", points(model.curve()));
        return out;
    }

    private static ObjectNode spread(Spread spread) {
        return object().put("mean", rounded(spread.mean()))
                .put("p50", rounded(spread.p50()))
                .put("p90", rounded(spread.p90()))
                .put("p99", rounded(spread.p99()))
                .put("max", rounded(spread.max()));
    }

    private static ObjectNode byKind(Map<MessageKind, Double> counts) {
        ObjectNode kinds = object();
        counts.forEach((kind, count) -> kinds.put(kind.toString(), rounded(count)));
        return kinds;
    }

    static ArrayNode points(List<Point> curve) {
        ArrayNode points = JsonNodeFactory.instance.arrayNode();
        curve.forEach(point ->
                points.add(object().put("t", rounded(point.millis())).put("coverage", rounded(point.coverage()))));
        return points;
    }

    private static ArrayNode bands(List<Band> bands) {
        ArrayNode points = JsonNodeFactory.instance.arrayNode();
        bands.forEach(band -> points.add(object().put("t", rounded(band.millis()))
                .put("p5", rounded(band.p5()))
                .put("p50", rounded(band.p50()))
                .put("p95", rounded(band.p95()))));
        return points;
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    private static @Nullable Double rounded(double value) {
        if (value == Convergence.NOT_REACHED) {
            return null;
        }
        return Math.round(value * DIGITS) / DIGITS;
    }
}
