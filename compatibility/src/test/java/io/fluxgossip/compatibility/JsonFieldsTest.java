package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The comparison of JSON lines notices changes that break scripts. */
class JsonFieldsTest {

    @Test
    void aRenamedFieldIsNoticed() {
        assertThat(JsonFields.missing(
                        List.of("{\"reply\":\"get\",\"value\":\"1\"}"), List.of("{\"reply\":\"get\",\"val\":\"1\"}")))
                .containsExactly("reply=get value: STRING");
    }

    @Test
    void aFieldOfAnotherTypeIsNoticed() {
        assertThat(JsonFields.missing(List.of("{\"entries\":{\"a\":1}}"), List.of("{\"entries\":{\"a\":\"1\"}}")))
                .containsExactly("entries.a: NUMBER");
    }
}
