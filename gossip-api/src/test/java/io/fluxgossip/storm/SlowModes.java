package io.fluxgossip.storm;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import io.fluxgossip.model.Mode;
import java.util.List;

/** The modes in which no regular exchange comes to the rescue of a call that waits for a few seconds. */
public final class SlowModes {

    public static final List<Mode> ALL = List.of(
            Mode.async(ofSeconds(10)), Mode.async(ofMinutes(1)), Mode.sync().repairEvery(ofMinutes(1)));

    /** Modes whose pushes wait for longer than a short {@code tombstoneTtl}, and whose exchanges are later still. */
    public static final List<Mode> LONG_WINDOWS = List.of(
            Mode.sync(ofSeconds(20)).repairEvery(ofMinutes(2)),
            Mode.sync(ofMinutes(1)).repairEvery(ofMinutes(2)));

    private SlowModes() {}
}
