package io.fluxgossip.examples.page;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes the events of a cluster into a file, one {@link Event} per line, until it is closed or has reached its largest
 * size. Values are never written.
 */
public final class Recorder implements AutoCloseable {

    static final int FORMAT = 1;

    private static final Logger LOG = LoggerFactory.getLogger(Recorder.class);
    private static final JsonMapper JSON = new JsonMapper();
    private static final Duration POLL_INTERVAL = Duration.ofMillis(700);

    private static final Duration LAST_FRAME_LIMIT = Duration.ofSeconds(2);

    /** Size limit of a recording. Thirty busy nodes reach it in about an hour and a half. */
    private static final long MAX_CHARACTERS = 40_000_000;

    private final Path file;
    private final Watch watch;
    private final PageEvents events;
    private final BufferedWriter out;
    private final Disposable polling;
    private long characters;
    private volatile boolean closed;

    /**
     * Begins to record.
     *
     * @param file overwritten if it exists
     * @param withKeys whether the keys that are written are recorded as well
     * @throws UncheckedIOException if the file cannot be written
     */
    public Recorder(Path file, Watch watch, boolean withKeys) {
        this.file = file;
        this.watch = watch;
        this.events = new PageEvents(withKeys);
        try {
            this.out = Files.newBufferedWriter(file, StandardCharsets.UTF_8);
            write(new Event.Begun(now(), FORMAT, Instant.now()));
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot write " + file, failure);
        }
        this.polling = Flux.interval(Duration.ZERO, POLL_INTERVAL)
                .onBackpressureDrop()
                .concatMap(tick -> watch.look(false), 1)
                .publishOn(Schedulers.boundedElastic())
                .subscribe(
                        this::note, failure -> LOG.warn("the recording {} has stopped: {}", file, failure.toString()));
    }

    private double now() {
        return PageEvents.rounded(watch.millis());
    }

    private synchronized void note(Frame frame) {
        if (closed) {
            return;
        }
        try {
            for (Event event : events.since(frame, now())) {
                write(event);
            }
            out.flush();
            if (characters > MAX_CHARACTERS) {
                write(new Event.Full(now()));
                LOG.warn("{} is full: later events are not recorded", file);
                closeFile();
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void write(Event event) throws IOException {
        String line = JSON.writeValueAsString(event);
        characters += line.length() + 1;
        out.write(line);
        out.write('\n');
    }

    /** Records what has happened since the last frame, and closes the file. It blocks. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        try {
            watch.look(false)
                    .timeout(LAST_FRAME_LIMIT, Mono.empty())
                    .blockOptional()
                    .ifPresent(this::note);
        } finally {
            closeFile();
        }
    }

    private synchronized void closeFile() {
        closed = true;
        polling.dispose();
        try {
            out.close();
        } catch (IOException failure) {
            LOG.warn("the last events were not written to {}: {}", file, failure.toString());
        }
    }
}
