package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Tests dialling a host name with several addresses, any of which may answer. */
class HostAddressesTest {

    private static final Duration SHARE = Duration.ofSeconds(5);

    private final InetAddress silent = address(1);
    private final InetAddress refusing = address(2);
    private final InetAddress answering = address(3);

    private static InetAddress address(int last) {
        try {
            return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) last});
        } catch (UnknownHostException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private Mono<InetAddress> connect(InetAddress to) {
        if (to.equals(silent)) {
            return Mono.never();
        }
        return to.equals(refusing) ? Mono.error(new ConnectException("Connection refused")) : Mono.just(to);
    }

    private Mono<InetAddress> tryEach(InetAddress... all) {
        return HostAddresses.tryEach(List.of(all), SHARE, (to, _) -> connect(to));
    }

    @Test
    void silentAddressUsesOnlyItsShareOfTimeout() {
        StepVerifier.withVirtualTime(() -> tryEach(silent, refusing, answering))
                .expectSubscription()
                .expectNoEvent(SHARE)
                .expectNext(answering)
                .verifyComplete();
    }

    @Test
    void mostTellingFailureIsSignalledIfNoAddressAnswers() {
        StepVerifier.create(tryEach(refusing)).verifyErrorMessage("Connection refused");
        StepVerifier.withVirtualTime(() -> tryEach(refusing, silent))
                .thenAwait(SHARE)
                .verifyError(TimeoutException.class);
        StepVerifier.withVirtualTime(() -> tryEach(silent, refusing))
                .thenAwait(SHARE)
                .verifyError(TimeoutException.class);
    }

    @Test
    void literalAddressIsDialledWithoutResolution() {
        StepVerifier.create(HostAddresses.tryEach("10.0.0.3", SHARE, (to, _) -> connect(to)))
                .expectNext(answering)
                .verifyComplete();
    }

    @ParameterizedTest
    @CsvSource({
        "Connection refused: /10.0.0.2:7400, true",
        "finishConnect(..) failed with error(-111): Verbindungsaufbau abgelehnt, true",
        "connection timed out after 30000 ms, false",
        "connect(..) failed: Permission denied, false"
    })
    void onlyConnectionRefusedIsEvidenceThatNothingListens(String text, boolean isEvidence) {
        StepVerifier.create(HostAddresses.tryEach(
                        List.of(refusing), SHARE, (_, _) -> Mono.error(new ConnectException(text))))
                .expectErrorMatches(failure ->
                        (failure instanceof ConnectException) == isEvidence && text.equals(failure.getMessage()))
                .verify(SHARE);
    }

    @ParameterizedTest
    @CsvSource({
        "Verbindungsaufbau abgelehnt: /10.0.0.2:7400, true",
        "Die Wartezeit ist abgelaufen: /10.0.0.2:7400, false"
    })
    void refusalIsRecognizedInTheLanguageOfTheSystem(String text, boolean isEvidence) throws IOException {
        assertThat(HostAddresses.provokeRefusal()).isNotBlank();
        Throwable failure = HostAddresses.keepOnlyIfRefused(
                        new ConnectException(text), Mono.just("Verbindungsaufbau abgelehnt"))
                .block(SHARE);
        assertThat(failure instanceof ConnectException).isEqualTo(isEvidence);
    }
}
