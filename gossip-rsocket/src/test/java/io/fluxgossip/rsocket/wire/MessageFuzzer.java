package io.fluxgossip.rsocket.wire;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.store.EntryRules;
import io.fluxgossip.protocol.store.Replica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Fuzz target: a message is refused as malformed, or survives a round trip and is processed by a core. */
public final class MessageFuzzer {

    private static final NodeId SELF = new NodeId("self", 1);
    private static final NodeId PEER = new NodeId("peer", 1);
    private static final long NOW = 1_800_000_000_000L;

    private MessageFuzzer() {}

    /** Writes valid messages of each kind into a directory, as the first inputs. */
    public static void main(String[] arguments) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 20 * Kind.values().length; i++) {
            byte[] message = Wire.bytes(List.of(Kind.values()).get(i / 20).any(random));
            Files.write(Path.of(arguments[0], "message-" + i), Arrays.copyOf(message, Math.min(message.length, 4_096)));
        }
    }

    public static void fuzzerTestOneInput(byte[] input) {
        Frame frame;
        try {
            frame = Wire.frame(input);
        } catch (MalformedFrameException refused) {
            return;
        }
        if (frame instanceof Frame.Tell tell) {
            if (!Wire.frame(Wire.bytes(frame)).equals(frame)) {
                throw new AssertionError("changed by a round trip: " + frame);
            }
            process(tell.message(), /* asEvents= */ input.length % 2 == 0);
        }
    }

    private static void process(Message message, boolean asEvents) {
        GossipCore core = new GossipCore(NodeConfig.of(SELF), new SplittableRandom(1));
        core.join(NOW, MemberState.of(SELF, "", Map.of()));
        for (String name : topicsOf(message)) {
            if (canBeOpened(name)) {
                TopicConfig topic = TopicConfig.of(name);
                core.open(
                        NOW,
                        topic,
                        asEvents ? Replica.empty(topic, SELF, EntryRules.EVENTS) : Replica.empty(topic, SELF));
            }
        }
        core.linkUp(NOW, MemberState.of(PEER, "", Map.of()), true);
        switch (message) {
            case Message.Exchange exchange -> core.answer(NOW, PEER, exchange);
            case Message.Request request -> core.pieces(PEER, request).next(NOW);
            case Message.News news -> core.receive(NOW, PEER, news);
        }
    }

    /** A message may name any topic. Those that no application can open are processed as topics that are not open. */
    private static boolean canBeOpened(String topic) {
        return !topic.startsWith("$") && topic.chars().noneMatch(Character::isISOControl);
    }

    private static List<String> topicsOf(Message message) {
        return switch (message) {
            case Message.Exchange exchange ->
                exchange.requests().stream().map(DigestRequest::topic).toList();
            case Message.Answer answer ->
                answer.responses().stream().map(DigestResponse::topic).toList();
            case Message.Piece piece -> List.of(piece.topic());
            case Message.Request request -> List.of(request.topic());
            case Message.ReceiptRequest request -> List.of(request.topic());
            case Message.Announce announce -> List.of(announce.topic());
            case Message.Push push -> List.of(push.topic());
            default -> List.of();
        };
    }
}
