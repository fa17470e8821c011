package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.LogLines;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Checks that fatal errors, which Reactor would throw through an event loop, are logged and signalled as errors. */
class FatalErrorsTest {

    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final FatalErrors fatal = new FatalErrors();

    @AutoClose
    private final LogLines log = new LogLines();

    private static Mono<String> thrown(Throwable error) {
        return Mono.just("socket").map(socket -> {
            throw sneaky(error);
        });
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> RuntimeException sneaky(Throwable error) throws T {
        throw (T) error;
    }

    @Test
    void linkageErrorIsSignalledWithClassPathHint() {
        StepVerifier.create(fatal.signalInsteadOfThrowing(thrown(new AbstractMethodError("ByteBuf"))))
                .expectErrorSatisfies(error -> assertThat(error)
                        .hasMessageContaining("AbstractMethodError: ByteBuf")
                        .hasMessageContaining("class path"))
                .verify(LIMIT);
    }

    @Test
    void eachKindIsLoggedOnce() {
        for (int i = 0; i < 3; i++) {
            StepVerifier.create(fatal.signalInsteadOfThrowing(thrown(new NoSuchMethodError("one"))))
                    .expectError()
                    .verify(LIMIT);
            StepVerifier.create(fatal.signalInsteadOfThrowing(thrown(new AbstractMethodError("two"))))
                    .expectError()
                    .verify(LIMIT);
        }
        assertThat(log.all()).hasSize(2);
    }

    @Test
    void successfulMonoPassesThroughUnchanged() {
        StepVerifier.create(fatal.signalInsteadOfThrowing(Mono.just("fine")))
                .expectNext("fine")
                .expectComplete()
                .verify(LIMIT);
        StepVerifier.create(fatal.signalInsteadOfThrowing(Mono.empty()))
                .expectComplete()
                .verify(LIMIT);
        assertThat(log.all()).isEmpty();
    }
}
