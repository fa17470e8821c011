package io.fluxgossip.examples.cli;

import io.fluxgossip.Topic;
import io.fluxgossip.model.Bytes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The command {@code gossip remove}. */
@Command(
        name = "remove",
        description = "Deletes a key, and ends when the members that have the topic open have done so.")
final class RemoveCommand extends TopicCommand {

    @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
    private String key = "";

    @Override
    int run(ObservedCluster observed, Output out) {
        Topic<Bytes, Bytes> topic = observed.writable(topic());
        if (!topic.containsKey(Bytes.utf8(key))) {
            checkEncoding(key);
        }
        out.line(observed.confirm(topic, topic.remove(Bytes.utf8(key))), "result");
        return 0;
    }
}
