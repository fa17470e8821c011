package io.fluxgossip.examples.cli;

import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Prints expected errors as one line on stderr. For a bad argument, the line also says where to find help. */
final class Failures implements IParameterExceptionHandler, IExecutionExceptionHandler {

    @Override
    public int handleParseException(ParameterException wrong, String[] args) {
        return badArgument(wrong.getCommandLine(), wrong);
    }

    @Override
    public int handleExecutionException(Exception failure, CommandLine command, ParseResult parsed) throws Exception {
        if (failure instanceof BadArgumentException) {
            return badArgument(command, failure);
        }
        if (failure instanceof CommandFailedException) {
            say(command, oneLine(failure));
            return command.getCommandSpec().exitCodeOnExecutionException();
        }
        throw failure;
    }

    /** Warns on stderr that an option has no effect, if it was given. The command continues. */
    static void warnOfIdle(CommandSpec command, String option, String reason) {
        CommandLine line = command.commandLine();
        if (line.getParseResult().hasMatchedOption(option)) {
            say(line, option + " has no effect " + reason);
        }
    }

    private static int badArgument(CommandLine command, Exception wrong) {
        say(command, oneLine(wrong) + "; " + usageHint(command));
        return command.getCommandSpec().exitCodeOnInvalidInput();
    }

    static void say(CommandLine command, String line) {
        command.getErr().println(command.getCommandSpec().qualifiedName() + ": " + Output.printable(line));
    }

    private static String oneLine(Exception failure) {
        return String.valueOf(failure.getMessage())
                .replaceFirst("^Error: ", "") // picocli's prefix for errors in option groups
                .replaceAll("\\s*[\\r\\n]+\\s*", " ");
    }

    private static String usageHint(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? "see " + command.getCommandSpec().qualifiedName() + " --help"
                : "the commands are "
                        + command.getSubcommands().entrySet().stream()
                                .filter(one -> !one.getValue()
                                        .getCommandSpec()
                                        .usageMessage()
                                        .hidden())
                                .map(Map.Entry::getKey)
                                .collect(Collectors.joining(", "));
    }
}
