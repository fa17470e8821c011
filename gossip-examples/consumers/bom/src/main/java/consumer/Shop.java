package consumer;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.rsocket.RSocketGossip;
import java.time.Duration;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Writes that it is open, and waits for another shop. Arguments: own name, own port, the other's name, the other's
 * port.
 */
public final class Shop {

    public static void main(String[] args) {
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
}
