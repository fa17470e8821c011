package io.fluxgossip.examples.cli;

import io.fluxgossip.Codec;
import io.fluxgossip.TopicSpec;
import picocli.CommandLine.Parameters;

/** A command whose first parameter is a topic. */
abstract class TopicCommand extends ObserverCommand {

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Name of the topic.")
    private String topic = "";

    final String topic() {
        return topic;
    }

    @Override
    void checkArguments() {
        TopicSpec.of(topic, Codec.bytes(), Codec.bytes());
    }

    /**
     * Refuses an argument in which the JVM has replaced bytes that it could not decode. Commands that look for a key
     * call this only if they find none, since a key may really contain the replacement character.
     */
    static void checkEncoding(String argument) {
        if (argument.contains("\ufffd")) {
            throw new BadArgumentException(
                    "the key or value is not text in the encoding of this locale; set LC_ALL=C.UTF-8");
        }
    }
}
