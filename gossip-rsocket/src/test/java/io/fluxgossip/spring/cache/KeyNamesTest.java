package io.fluxgossip.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.LogLines;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Date;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The warning about a key that cannot be sent gives advice that works. */
class KeyNamesTest {

    @Test
    void warningAboutADateNamesTypesThatCanBeSent() {
        KeyNames names = new KeyNames("by-day");
        try (LogLines log = LogLines.ofAll()) {
            assertThat(names.nameOf(Date.from(Instant.EPOCH))).isNull();

            for (Object key : List.of(Instant.EPOCH, LocalDate.EPOCH, LocalDate.EPOCH.atStartOfDay(), new UUID(1, 2))) {
                assertThat(log.count("by-day", "java.util.Date", key.getClass().getSimpleName() + ","))
                        .isOne();
                assertThat(names.nameOf(key)).isNotNull();
            }
        }
    }
}
