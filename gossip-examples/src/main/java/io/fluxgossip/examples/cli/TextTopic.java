package io.fluxgossip.examples.cli;

import io.fluxgossip.CounterTopic;
import io.fluxgossip.Put;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.SetTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.model.Version;
import java.util.Optional;
import reactor.core.publisher.Mono;

/** Reads and writes a topic of any kind as text. An unsupported command fails with a list of the supported ones. */
sealed interface TextTopic {

    ReadableTopic<String, ?> topic();

    default Mono<Version> put(String key, String value, Put how) {
        throw unsupported("put");
    }

    /** Deletes a key, if it has this version, or in any case if that is empty. */
    default Mono<Version> remove(String key, Optional<Version> expected) {
        throw unsupported("remove");
    }

    /** Adds a number to a counter, or an element to a set. */
    default Mono<Version> add(String key, String value) {
        throw unsupported("add");
    }

    /** Removes an element. */
    default Mono<Version> discard(String key, String element) {
        throw unsupported("discard");
    }

    /** Returns the syntax of the write commands that this kind of topic supports. */
    String usage();

    private BadLineException unsupported(String verb) {
        return new BadLineException(
                "'" + verb + "' is not supported by topic '" + topic().name() + "'; use: " + usage());
    }

    /** A topic of values, in which the last writer wins. */
    record Plain(Topic<String, String> topic) implements TextTopic {

        @Override
        public Mono<Version> put(String key, String value, Put how) {
            return topic.put(key, value, how);
        }

        @Override
        public Mono<Version> remove(String key, Optional<Version> expected) {
            return expected.isPresent() ? topic.remove(key, expected.get()) : topic.remove(key);
        }

        @Override
        public String usage() {
            return Verb.PUT.usage() + ", " + Verb.REMOVE.usage();
        }
    }

    /** A topic of counters. */
    record Counter(CounterTopic<String> topic) implements TextTopic {

        @Override
        public Mono<Version> add(String key, String value) {
            try {
                return topic.add(key, Long.parseLong(value.strip()));
            } catch (NumberFormatException wrong) {
                throw new BadLineException("'" + value + "' is not an integer");
            }
        }

        @Override
        public String usage() {
            return "add T K NUMBER";
        }
    }

    /** A topic of sets. */
    record Elements(SetTopic<String, String> topic) implements TextTopic {

        @Override
        public Mono<Version> add(String key, String value) {
            return topic.add(key, value);
        }

        @Override
        public Mono<Version> discard(String key, String element) {
            return topic.remove(key, element);
        }

        @Override
        public String usage() {
            return "add T K ELEMENT, " + Verb.DISCARD.usage();
        }
    }
}
