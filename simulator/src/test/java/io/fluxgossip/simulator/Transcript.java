package io.fluxgossip.simulator;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Records writes, messages and changes as one line each. Times are milliseconds since the start of the transcript. */
final class Transcript implements Observer {

    private final Simulation simulation;
    private final List<String> lines = new ArrayList<>();
    private long beginMillis;

    private Transcript(Simulation simulation) {
        this.simulation = simulation;
    }

    static Transcript of(Simulation simulation) {
        Transcript transcript = new Transcript(simulation);
        simulation.observe(transcript);
        return transcript;
    }

    /** Clears the transcript and restarts its time at 0. */
    void begin() {
        lines.clear();
        beginMillis = simulation.millis();
    }

    String text() {
        return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    }

    private void line(NodeId node, String text) {
        lines.add(String.format("%6d  %s %s", simulation.millis() - beginMillis, node.name(), text));
    }

    @Override
    public void wrote(NodeView node, String topic, Entry entry) {
        line(node.id(), "writes " + entry(entry));
    }

    @Override
    public void sent(NodeView from, NodeId to, Message message) {
        String text = textOf(message);
        line(from.id(), "-> " + to.name() + "  " + text);
    }

    @Override
    public void changed(NodeView node, Effect.Changed changed) {
        for (Update update : changed.updates()) {
            Entry entry = Objects.requireNonNull(update.entry());
            if (!entry.origin().equals(node.id())) {
                line(node.id(), "holds " + entry(entry));
            }
        }
    }

    private String entry(Entry entry) {
        String value = entry.value() == null ? " deleted" : "=" + entry.value().toUtf8();
        return entry.key().toUtf8() + value + " @" + time(entry.timestamp());
    }

    /** Formats a hybrid timestamp as milliseconds, followed by its counter unless that is 0. Timestamp 0 is "-". */
    private String time(long timestamp) {
        if (timestamp == 0) {
            return "-";
        }
        long millis = (timestamp >> Version.COUNTER_BITS) - beginMillis;
        long counter = timestamp & ((1L << Version.COUNTER_BITS) - 1);
        return millis + (counter == 0 ? "" : "." + counter);
    }

    private String digest(Digest digest) {
        return digest.watermarks().entrySet().stream()
                .map(entry -> entry.getKey().name() + ":" + time(entry.getValue()))
                .collect(Collectors.joining(", ", "{", "}"));
    }

    private String delta(Delta delta) {
        return delta.segments().stream().map(this::segment).collect(Collectors.joining("; "));
    }

    private String segment(Segment segment) {
        String entries = segment.entries().stream().map(this::entry).collect(Collectors.joining(", "));
        return segment.origin().name() + " (" + time(segment.after()) + ", " + time(segment.upTo()) + "] " + entries;
    }

    private String names(Stream<String> parts) {
        String all = parts.collect(Collectors.joining(", "));
        return all.isEmpty() ? "nothing" : all;
    }

    private String textOf(Message message) {
        return switch (message) {
            case Message.Push push -> "push " + delta(push.delta());
            case Message.Announce announce -> "announce " + digest(announce.held());
            case Message.Prune _ -> "prune";
            case Message.PingReq pingReq -> "ping-req " + pingReq.target().name();
            case Message.IndirectAck indirectAck ->
                "indirect ack " + indirectAck.target().name();
            case Message.ReceiptRequest request ->
                "asks for a receipt of " + request.topic() + " "
                        + request.origin().name();
            case Message.ReceiptAnswer answer -> "receipt: " + answer.receipt();
            case Message.Exchange exchange -> {
                String summed = exchange.summary().hash() == 0 ? "" : "summary, ";
                yield "asks: " + summed + names(exchange.requests().stream().map(this::request));
            }
            case Message.Answer answer ->
                (answer.differs() ? "answers that it differs: " : "answers: ")
                        + names(answer.responses().stream().map(this::response));
            case Message.StateRequest request -> "requests state beyond " + digest(request.digest());
            case Message.State state -> (state.last() ? "last piece " : "piece ") + delta(state.delta());
            case Message.SketchRequest _ -> "requests symbols";
            case Message.StateSketchRequest _ -> "requests symbols of the state";
            case Message.StateSymbols symbols -> symbols.symbols().size() + " symbols of the state";
            case Message.Symbols symbols -> symbols.symbols().size() + " symbols";
        };
    }

    private String request(DigestRequest request) {
        return name(request)
                + (request instanceof DigestRequest.Graft graft ? " " + digest(graft.digest()) : "")
                + (request instanceof DigestRequest.Full full ? " " + digest(full.digest()) : "")
                + (request instanceof DigestRequest.Fragment part ? " " + digest(part.digest()) : "");
    }

    private String response(DigestResponse response) {
        return name(response)
                + (response instanceof DigestResponse.Differs differs ? " " + digest(differs.digest()) : "")
                + (response instanceof DigestResponse.Lacking lacking ? lacking(lacking) : "");
    }

    private String lacking(DigestResponse.Lacking lacking) {
        String wants = lacking.wants().watermarks().isEmpty() ? "" : ", wants " + digest(lacking.wants());
        return " " + delta(lacking.delta()) + wants;
    }

    private String name(Object part) {
        return part.getClass().getSimpleName();
    }
}
