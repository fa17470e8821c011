package io.fluxgossip.examples.page;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerResponse;

/** The files of the page, from the class path. */
final class PageFiles {

    private static final String CHARTS = "/META-INF/resources/webjars/uplot/1.6.30/dist/";

    private static final Set<String> CHART_FILES = Set.of("uPlot.esm.js", "uPlot.min.css");

    private static final Set<String> OWN = Set.of(
            "index.html",
            "page.css",
            "main.js",
            "cluster.js",
            "closeup.js",
            "colours.js",
            "guide.js",
            "inputs.js",
            "uses.js",
            "layout.js",
            "log.js",
            "race.js",
            "text.js",
            "timeline.js",
            "view.js",
            "arrivals.js",
            "actions.js",
            "recording.js",
            "player.js",
            "topics.js",
            "simulator.js",
            "drawing.js");

    private static final Map<String, String> TYPES =
            Map.of("html", "text/html; charset=utf-8", "css", "text/css", "js", "text/javascript");

    private PageFiles() {}

    /** Adds headers that forbid caching, framing, content from other origins, and passing the URL on. */
    static HttpServerResponse secured(HttpServerResponse response) {
        return response.header(
                        "Content-Security-Policy",
                        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
                                + " img-src 'self' data:; frame-ancestors 'none'; base-uri 'none'; form-action 'none'")
                .header("X-Content-Type-Options", "nosniff")
                .header("Referrer-Policy", "same-origin")
                .header("Cache-Control", "no-store");
    }

    /** Sends a file. In {@code index.html}, a placeholder is replaced by whether there is a simulator. */
    static Publisher<Void> send(String name, boolean hasSimulator, HttpServerResponse response) {
        if (!OWN.contains(name) && !CHART_FILES.contains(name)) {
            return response.status(HttpResponseStatus.NOT_FOUND).send();
        }
        String text = OWN.contains(name) ? own(name) : read(CHARTS + name);
        return response.header("Content-Type", String.valueOf(TYPES.get(name.substring(name.lastIndexOf('.') + 1))))
                .sendString(Mono.just(
                        name.equals("index.html") ? text.replace("{simulator}", String.valueOf(hasSimulator)) : text));
    }

    /** The text of one of the page's own files. */
    static String own(String name) {
        return read("/page/" + name);
    }

    private static String read(String place) {
        try (InputStream file = PageFiles.class.getResourceAsStream(place)) {
            if (file == null) {
                throw new IllegalStateException(place + " is not on the class path");
            }
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
