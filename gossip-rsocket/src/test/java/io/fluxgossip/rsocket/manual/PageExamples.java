package io.fluxgossip.rsocket.manual;

import static java.time.Duration.ofSeconds;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.reactivestreams.Publisher;
import org.slf4j.helpers.MessageFormatter;
import reactor.core.publisher.Flux;

/**
 * Three simulated nodes, on the first of which the examples of the reference run. {@link DocsTest} compares the code.
 */
abstract class PageExamples {

    @AutoClose
    final SimulatedCluster cluster = SimulatedCluster.of(3, 1);

    final GossipNode node = cluster.node("n1");
    final Lines log = new Lines();

    /** Stands for the logger of an application. */
    static final class Lines {
        final List<String> all = new ArrayList<>();

        void info(String format, @Nullable Object... arguments) {
            all.add(MessageFormatter.basicArrayFormat(format, arguments));
        }

        void warn(String format, @Nullable Object... arguments) {
            info(format, arguments);
        }
    }

    /** Opens a topic of texts on all nodes, waits until it is ready, and returns its copies. */
    List<Topic<String, String>> texts(String name) {
        List<Topic<String, String>> copies = cluster.topics(TopicSpec.of(name, Codec.utf8(), Codec.utf8()));
        pass(ofSeconds(2));
        return copies;
    }

    void pass(Duration time) {
        cluster.advance(time);
    }

    /** Subscribes, lets a second pass, and returns the list that receives the elements. */
    <T> List<T> elementsOf(Publisher<T> stream) {
        List<T> elements = new ArrayList<>();
        Flux.from(stream).subscribe(elements::add);
        pass(ofSeconds(1));
        return elements;
    }
}
