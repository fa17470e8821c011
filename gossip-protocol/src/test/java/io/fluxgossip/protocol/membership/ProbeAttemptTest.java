package io.fluxgossip.protocol.membership;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who is asked in each attempt of a probe. */
class ProbeAttemptTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            EARLY            | DIRECT      | FULL     | 1 | [PING]
            EARLY            | DIRECT      | FULL     | 2 | [PING, PROBERS]
            BEFORE_SUSPICION | DIRECT      | FULL     | 4 | [PING, PROBERS, WITNESS]
            BEFORE_SUSPICION | UNDIALLABLE | FULL     | 1 | [REDIAL, PROBERS, DIAL_PROBER, WITNESS]
            SUSPECTED        | DIRECT      | FULL     | 1 | [PING]
            SUSPECTED        | DIRECT      | FULL     | 2 | [PING, RENEW, PROBERS, WITNESS]
            SUSPECTED        | REFUSED     | FULL     | 2 | [REDIAL, PROBERS, DIAL_PROBER, MANY_PROBERS, WITNESS]
            LAST             | DIRECT      | FULL     | 9 | [PING, PROBERS, WITNESS, NEIGHBOURS]
            SUSPECTED        | DIRECT      | SPARING  | 1 | [PING]
            SUSPECTED        | DIRECT      | SPARING  | 2 | [RENEW, PROBERS]
            SUSPECTED        | DIRECT      | SPARING  | 3 | []
            SUSPECTED        | UNDIALLABLE | SPARING  | 7 | []
            SUSPECTED        | UNDIALLABLE | SPARING  | 8 | [REDIAL]
            LAST             | DIRECT      | SPARING  | 9 | [PING, PROBERS, NEIGHBOURS]
            SUSPECTED        | DIRECT      | ISOLATED | 2 | [RENEW]
            SUSPECTED        | DIRECT      | ISOLATED | 8 | [PING]
            LAST             | UNDIALLABLE | ISOLATED | 9 | [REDIAL]
            """)
    void planFollowsFromStageRouteAndPace(
            ProbeAttempt.Stage stage, ProbeAttempt.Route route, ProbeAttempt.Pace pace, int number, String plan) {
        assertThat(new ProbeAttempt(stage, route, pace, number).plan()).hasToString(plan);
    }
}
