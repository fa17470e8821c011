package io.fluxgossip.examples.cli;

import io.fluxgossip.CounterTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.SetTopic;
import io.fluxgossip.TopicSettings;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.examples.page.Watched;
import io.fluxgossip.model.Mode;
import java.util.function.Function;

/** A topic of any kind whose keys and values are text. */
record TextSpec(String name, Mode mode, Function<GossipNode, TextTopic> on) {

    static TextSpec plain(TopicSpec<String, String> spec) {
        return of(spec, node -> new TextTopic.Plain(node.topic(spec)));
    }

    static TextSpec counter(MergingSpec<CounterTopic<String>> spec) {
        return of(spec, node -> new TextTopic.Counter(node.topic(spec)));
    }

    static TextSpec set(MergingSpec<SetTopic<String, String>> spec) {
        return of(spec, node -> new TextTopic.Elements(node.topic(spec)));
    }

    private static TextSpec of(TopicSettings<?> spec, Function<GossipNode, TextTopic> on) {
        return new TextSpec(spec.name(), spec.config().mode(), on);
    }

    /** Returns this topic in the form that the page observes. */
    Watched watched() {
        return new Watched(name, node -> on.apply(node).topic());
    }
}
