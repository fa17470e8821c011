package io.fluxgossip.rsocket;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fluxgossip.GossipNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Captures the warnings and errors that nodes log until it is closed. */
public final class LogLines implements AutoCloseable {

    private final Logger logger;
    private final @Nullable Level levelBefore;
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    /** Captures the log of nodes. */
    public LogLines() {
        this(GossipNode.class.getName());
    }

    private LogLines(String name) {
        logger = (Logger) LoggerFactory.getLogger(name);
        levelBefore = logger.getLevel();
        lines.start();
        logger.addAppender(lines);
    }

    /** Captures the log of nodes and of all libraries. */
    public static LogLines ofAll() {
        return new LogLines(org.slf4j.Logger.ROOT_LOGGER_NAME);
    }

    /** Captures the log of nodes from the level INFO on. */
    public static LogLines ofAllLevels() {
        LogLines log = new LogLines();
        log.logger.setLevel(Level.INFO);
        return log;
    }

    List<String> linesOfThisThread() {
        return new ArrayList<>(lines.list)
                .stream()
                        .filter(event -> event.getThreadName()
                                .equals(Thread.currentThread().getName()))
                        .map(ILoggingEvent::getFormattedMessage)
                        .toList();
    }

    /** Counts the lines that contain all of these parts. */
    public long count(String... parts) {
        return warnings().stream()
                .filter(line -> List.of(parts).stream().allMatch(line::contains))
                .count();
    }

    /** Counts the lines of any level that contain all of these parts. */
    public long countAtAnyLevel(String... parts) {
        return new ArrayList<>(lines.list)
                .stream()
                        .filter(event -> Stream.of(parts).allMatch(event.getFormattedMessage()::contains))
                        .count();
    }

    /** Returns the lines of all levels. */
    public List<String> all() {
        return new ArrayList<>(lines.list)
                .stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    public List<String> warnings() {
        return events().map(ILoggingEvent::getFormattedMessage).toList();
    }

    /** Returns the warnings and errors that are from other loggers or have a stack trace. */
    List<String> foreignWarnings() {
        return events().filter(event -> event.getThrowableProxy() != null
                        || !event.getLoggerName().equals(GossipNode.class.getName()))
                .map(event -> event.getLoggerName() + ": " + event.getFormattedMessage())
                .distinct()
                .toList();
    }

    private Stream<ILoggingEvent> events() {
        return new ArrayList<>(lines.list)
                .stream().filter(event -> event.getLevel().isGreaterOrEqual(Level.WARN));
    }

    void await(String... parts) {
        Cluster.await(
                () -> "a line with " + List.of(parts) + " among " + String.join("\n", warnings()),
                Cluster.LIMIT,
                () -> count(parts) > 0);
    }

    @Override
    public void close() {
        logger.detachAppender(lines);
        logger.setLevel(levelBefore);
    }
}
