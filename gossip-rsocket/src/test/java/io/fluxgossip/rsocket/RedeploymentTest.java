package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import java.io.File;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** Nothing of the library outlives an application that has a class loader of its own. */
@Tag("long")
class RedeploymentTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** Uses JSON for types of the JDK. */
    public static final class WithJson implements Runnable {
        @Override
        public void run() {
            Codec.json(Map.class).encode(Map.of("k", "v"));
            Codec.strictJson(String.class).encode("v");
        }
    }

    private static WeakReference<ClassLoader> deployAndRun(Class<? extends Runnable> application) throws Exception {
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            path.add(Path.of(entry).toUri().toURL());
        }
        URLClassLoader loader = new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        Thread thread = new Thread((Runnable)
                loader.loadClass(application.getName()).getConstructor().newInstance());
        thread.setContextClassLoader(loader);
        thread.start();
        thread.join();
        return new WeakReference<>(loader);
    }

    @Test
    void codecsForTypesOfTheJdkDoNotKeepTheClassLoader() throws Exception {
        WeakReference<ClassLoader> loader = deployAndRun(WithJson.class);

        Flux.interval(Duration.ofMillis(100))
                .doOnNext(tick -> System.gc())
                .takeUntil(tick -> loader.get() == null)
                .take(LIMIT)
                .blockLast();

        assertThat(loader.get()).isNull();
    }
}
