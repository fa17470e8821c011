package io.fluxgossip.examples.page;

import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** The content of a file that a {@link Recorder} has written. */
public record Recording(List<Event> events) {

    private static final JsonMapper JSON = new JsonMapper();

    /**
     * Reads a file, and sorts its events by time.
     *
     * @throws UncheckedIOException if it cannot be read
     * @throws IllegalArgumentException if the file has no events, or a line is not an event; a truncated last line is
     *     ignored
     */
    public static Recording read(Path file) {
        List<String> lines = new ArrayList<>();
        try (InputStream bytes = Files.newInputStream(file)) {
            Utf8Lines in = new Utf8Lines(bytes);
            for (String line = in.next(); line != null; line = in.next()) {
                lines.add(line);
            }
        } catch (CharConversionException malformed) {
            throw new UncheckedIOException("cannot read " + file + ": " + malformed.getMessage(), malformed);
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot read " + file, failure);
        }
        List<Event> events = new ArrayList<>();
        for (int number = 1; number <= lines.size(); number++) {
            String json = lines.get(number - 1);
            try {
                if (!json.isBlank()) {
                    events.add(JSON.readValue(json, Event.class));
                }
            } catch (JacksonException wrong) {
                if (number == 1 || number < lines.size()) {
                    throw new IllegalArgumentException(
                            file + ", line " + number + ": no event of a recording: " + wrong.getOriginalMessage(),
                            wrong);
                }
            }
        }
        if (events.isEmpty()) {
            throw new IllegalArgumentException(file + " has no events");
        }
        events.sort(Comparator.comparingDouble(Event::at));
        return new Recording(List.copyOf(events));
    }
}
