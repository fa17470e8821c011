package io.fluxgossip.compatibility;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Marks a long test that builds the baselines, which takes bash and the git history. */
@Retention(RetentionPolicy.RUNTIME)
@Tag("long")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "a bash script builds the baselines")
public @interface NeedsBaselines {}
