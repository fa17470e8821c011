package io.fluxgossip.examples.cli;

import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code gossip mode}. */
@Command(name = "mode", description = "Switches the mode of a topic on all members.")
final class ModeCommand extends TopicCommand {

    private static final String RESET = "reset";

    @Parameters(
            index = "1",
            paramLabel = "sync|async|reset",
            description = "The mode; reset returns to that of each member's spec.")
    private String mode = "";

    @Option(
            names = "--interval",
            defaultValue = "1s",
            converter = Durations.class,
            description = "Time between two exchanges (default: ${DEFAULT-VALUE}).")
    private Duration interval = Duration.ZERO;

    @Override
    void checkArguments() {
        super.checkArguments();
        if (!mode.equals(RESET)) {
            wanted();
        }
    }

    private Mode wanted() {
        return ModeName.parse(mode).every(interval);
    }

    @Override
    int run(ObservedCluster observed, Output out) {
        boolean isReset = mode.equals(RESET);
        observed.switchMode(
                topic(), topic -> isReset ? topic.resetMode(Scope.CLUSTER) : topic.switchTo(wanted(), Scope.CLUSTER));
        out.line(
                Output.row().put("topic", topic()).put("mode", isReset ? RESET : wanted().toString()), "topic", "mode");
        return 0;
    }
}
