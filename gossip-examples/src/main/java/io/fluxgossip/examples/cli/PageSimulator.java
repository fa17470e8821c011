package io.fluxgossip.examples.cli;

import io.fluxgossip.examples.page.Simulator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import picocli.CommandLine;

/** Runs the command {@code simulate} for the page: the same inputs give the same output. */
final class PageSimulator implements Simulator {

    @Override
    public String run(Map<String, String> options, IntConsumer progress) {
        Map<String, String> all = new TreeMap<>(options);
        all.putIfAbsent("partners", "1"); // old URLs have a fanout in async mode, where it had no effect
        String[] arguments = all.entrySet().stream()
                .map(option -> "--" + option.getKey() + "=" + option.getValue())
                .toArray(String[]::new);
        SimulateCommand command = new SimulateCommand();
        try {
            new CommandLine(command).parseArgs(arguments);
        } catch (CommandLine.ParameterException wrong) {
            throw new IllegalArgumentException(wrong.getMessage(), wrong);
        }
        return command.json(progress);
    }
}
