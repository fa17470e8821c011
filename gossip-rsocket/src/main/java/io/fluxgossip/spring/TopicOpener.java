package io.fluxgossip.spring;

import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSettings;
import io.fluxgossip.TopicSpec;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.SmartInitializingSingleton;

/** Opens the topics that are defined as beans. */
final class TopicOpener implements SmartInitializingSingleton {

    private final GossipNode node;
    private final TopicOverrides settings;
    private final Map<String, String> beans = new ConcurrentHashMap<>();

    TopicOpener(GossipNode node, TopicOverrides settings) {
        this.node = node;
        this.settings = settings;
    }

    /** @param bean the name of the spec's */
    <K, V> Topic<K, V> open(String bean, TopicSpec<K, V> spec) {
        check(bean, spec);
        return node.topic(settings.applyTo(spec));
    }

    /** The same for a topic whose concurrent writes merge. */
    <T> T openMerging(String bean, MergingSpec<T> spec) {
        check(bean, spec);
        return node.topic(settings.applyTo(spec));
    }

    /** The same for a topic of events. */
    <T> EventTopic<T> openEvents(String bean, EventSpec<T> spec) {
        check(bean, spec);
        return node.topic(settings.applyTo(spec));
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

    /** Two beans describe one topic. */
    static final class DuplicateTopicException extends IllegalStateException {

        private static final long serialVersionUID = 1L;

        DuplicateTopicException(String topic, String first, String second) {
            super("the beans '" + first + "' and '" + second + "' both describe the topic '" + topic + "'");
        }
    }
}
