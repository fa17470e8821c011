package io.fluxgossip.examples.cli;

import io.fluxgossip.examples.page.Recorder;
import io.fluxgossip.examples.page.Watch;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that record events in a file. */
final class RecordingOptions {

    @Option(
            names = "--record",
            paramLabel = "FILE",
            description = "Record to this file when each node writes and when others receive it, without values."
                    + " 'replay' prints the file, and the page of the demo plays it.")
    private Optional<Path> file = Optional.empty();

    @Option(names = "--record-keys", description = "With --record: record the keys as well.")
    private boolean keys;

    /** Starts recording. Returns empty if {@code --record} is not given. */
    Optional<Recorder> begin(Watch watch) {
        if (keys && file.isEmpty()) {
            throw new BadArgumentException("--record-keys needs --record");
        }
        return file.map(path -> {
            try {
                return new Recorder(path, watch, keys);
            } catch (UncheckedIOException failure) {
                throw new BadArgumentException(failure.getMessage() + ": " + failure.getCause());
            }
        });
    }
}
