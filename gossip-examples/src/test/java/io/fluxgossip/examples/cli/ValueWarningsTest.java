package io.fluxgossip.examples.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.model.Bytes;
import java.nio.charset.Charset;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which encodings of a file cause a warning of {@code put}. */
class ValueWarningsTest {

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16BE", "UTF-16LE"})
    void jsonWithByteOrderMarkCausesNoWarningSinceMembersReadIt(Charset encoding) {
        Bytes value = Bytes.wrap("\uFEFF{\"a\":2}\r\n".getBytes(encoding));

        assertThat(ValueWarnings.mismatchOf(Bytes.utf8("{\"a\":1}"), value)).isEmpty();
        assertThat(ValueWarnings.of(value)).isEmpty();
        assertThat(Codec.json(Object.class).decode(value)).isEqualTo(Map.of("a", 2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "x-UTF-16LE-BOM", "windows-1252"})
    void textInAnotherEncodingThanThePreviousValueIsAMismatch(Charset encoding) {
        assertThat(ValueWarnings.mismatchOf(Bytes.utf8("tea"), Bytes.wrap("café".getBytes(encoding))))
                .get()
                .asString()
                .contains("save the file as UTF-8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.5", "null"})
    void textThatHappensToBeJsonIsReplacedByOtherText(String previous) {
        assertThat(ValueWarnings.mismatchOf(Bytes.utf8(previous), Bytes.utf8("1.5.1")))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "[1]", "\"1.5\""})
    void textInPlaceOfAnObjectArrayOrQuotedStringIsAMismatch(String previous) {
        assertThat(ValueWarnings.mismatchOf(Bytes.utf8(previous), Bytes.utf8("1.5.1")))
                .isPresent();
    }
}
