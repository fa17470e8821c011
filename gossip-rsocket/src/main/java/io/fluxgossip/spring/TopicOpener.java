package io.fluxgossip.spring;

import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSettings;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.spring.settings.StalenessSettings;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.SmartInitializingSingleton;
import reactor.core.publisher.Flux;

/** Opens the topics whose specs are defined as beans, with the overrides from the application's properties. */
final class TopicOpener implements SmartInitializingSingleton, StalenessSettings {

    private final GossipNode node;
    private final TopicOverrides settings;
    private final Map<String, String> beans = new ConcurrentHashMap<>();

    TopicOpener(GossipNode node, TopicOverrides settings) {
        this.node = node;
        this.settings = settings;
    }

    /** Opens a topic. {@code bean} is the name of the bean that defines its spec. */
    <K, V> Topic<K, V> open(String bean, TopicSpec<K, V> spec) {
        check(bean, spec);
        return watched(node.topic(settings.applyTo(spec)));
    }

    /** Opens a topic whose concurrent writes merge. */
    <T> T openMerging(String bean, MergingSpec<T> spec) {
        check(bean, spec);
        return watched(node.topic(settings.applyTo(spec)));
    }

    /** Opens an event topic. */
    <T> EventTopic<T> openEvents(String bean, EventSpec<T> spec) {
        check(bean, spec);
        return node.topic(settings.applyTo(spec));
    }

    /** The subscription feeds the gauge, the health and the log, and ends when the topic is closed. */
    private <T> T watched(T topic) {
        if (topic instanceof ReadableTopic<?, ?> readable) {
            stalenessOf(readable).subscribe();
        }
        return topic;
    }

    @Override
    public Flux<Boolean> stalenessOf(ReadableTopic<?, ?> topic) {
        return settings.stalenessOf(topic).orElseGet(Flux::empty);
    }

    @Override
    public void afterSingletonsInstantiated() {
        settings.warnOfUnmatched(new TreeSet<>(beans.keySet()));
    }

    private void check(String bean, TopicSettings<?> spec) {
        String first = beans.putIfAbsent(spec.name(), bean);
        if (first != null) {
            throw new DuplicateTopicException(spec.name(), first, bean);
        }
    }

    /** Thrown if two beans define a topic with the same name. */
    static final class DuplicateTopicException extends IllegalStateException {

        private static final long serialVersionUID = 1L;

        DuplicateTopicException(String topic, String first, String second) {
            super("the beans '" + first + "' and '" + second + "' both describe the topic '" + topic + "'");
        }
    }
}
