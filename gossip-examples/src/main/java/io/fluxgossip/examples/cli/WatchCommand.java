package io.fluxgossip.examples.cli;

import io.fluxgossip.Ack;
import io.fluxgossip.Diff;
import io.fluxgossip.Event;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.View;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.TopicInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import tools.jackson.databind.node.ObjectNode;

/** The command {@code gossip watch}. */
@Command(
        name = "watch",
        description = "Prints the values of a topic and then its changes, or its events, until it is stopped.")
final class WatchCommand extends TopicCommand {

    @Option(names = "--prefix", description = "Print only keys that begin with this text.")
    private String prefix = "";

    @Option(
            names = "--converged",
            description = "Print a change only when the members that have the topic open hold it.")
    private boolean converged;

    @Override
    int run(ObservedCluster observed, Output out) {
        Flux<ObjectNode> lines = observed.kindOf(topic()) == TopicInfo.Kind.EVENTS
                ? events(observed)
                : changes(observed.readable(topic()));
        Disposable warnings = observed.reportConnection();
        lines.doOnNext(line -> out.line(line, "event", "key", "sender", "count", "value"))
                .takeUntil(line -> out.isClosed())
                .doFinally(end -> warnings.dispose())
                .blockLast();
        return 0;
    }

    private <V> Flux<ObjectNode> changes(ReadableTopic<Bytes, V> topic) {
        if (topic.keys().stream().noneMatch(this::hasPrefix)) {
            checkEncoding(prefix);
        }
        View<Bytes, V> view = converged ? topic.convergedView(Ack.holders()) : topic.view();
        return view.filter((key, value) -> hasPrefix(key))
                .diffs(Duration.ZERO)
                .concatMapIterable(WatchCommand::lines, 1);
    }

    private boolean hasPrefix(Bytes key) {
        return key.toUtf8().startsWith(prefix);
    }

    private static List<ObjectNode> lines(Diff<Bytes, ?> diff) {
        List<ObjectNode> lines = new ArrayList<>();
        diff.removed().forEach(key -> lines.add(Output.with(JsonLines.event("remove"), "key", key)));
        new TreeMap<>(diff.put())
                .forEach((key, value) ->
                        lines.add(Output.with(Output.with(JsonLines.event("put"), "key", key), "value", value)));
        return lines;
    }

    private Flux<ObjectNode> events(ObservedCluster observed) {
        if (converged || !prefix.isEmpty()) {
            throw new CommandFailedException(
                    "topic '" + topic() + "' has events, which have no keys and no converged state");
        }
        return observed.events(topic()).events().handle((event, lines) -> {
            if (event instanceof Event.Received<Bytes> received) {
                lines.next(Output.with(
                        JsonLines.event("received")
                                .put("sender", received.sender().name()),
                        "value",
                        received.payload()));
            } else if (event instanceof Event.Missed<Bytes> missed) {
                lines.next(JsonLines.event("missed")
                        .put("sender", missed.sender().name())
                        .put("count", missed.count()));
            }
        });
    }
}
