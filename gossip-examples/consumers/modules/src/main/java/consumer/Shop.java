package consumer;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.mvstore.JournalDump;
import io.fluxgossip.rsocket.RSocketGossip;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Writes that it is open, and waits for another shop. Arguments: own name, own port, the other's name, the other's
 * port.
 */
public final class Shop {

    public static void main(String[] args) throws IOException {
        checkDump();
        GossipNode node = RSocketGossip.cluster("shop")
                .name(args[0])
                .bind("127.0.0.1", Integer.parseInt(args[1]))
                .seeds(Seeds.fixed("127.0.0.1:" + args[3]))
                .startNow(Duration.ofSeconds(10));
        Topic<String, String> shops = node.topic(TopicSpec.of("shops", Codec.utf8(), Codec.utf8()));
        shops.put(args[0], "open").block();
        Flux<String> other = shops.value(args[2]).flatMap(Mono::justOrEmpty);
        System.out.println(args[2] + " is " + other.blockFirst(Duration.ofSeconds(30)));
        node.leave().block();
    }

    /** Reading a journal needs a package of gossip-api that is exported only to gossip-rsocket. */
    private static void checkDump() throws IOException {
        Path file = Files.createTempDirectory("shop").resolve("shop.mv");
        Bytes text = Codec.utf8().encode("open");
        new JournalDump("shop", "shop", List.of(new JournalDump.Value("shops", text, text, "shop", 0, 0))).write(file);
        if (JournalDump.read(file).values().size() != 1) {
            throw new IllegalStateException("the value is not in " + file);
        }
        Files.delete(file);
        Files.delete(file.getParent());
    }
}
