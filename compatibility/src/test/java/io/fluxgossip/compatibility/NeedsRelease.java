package io.fluxgossip.compatibility;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Marks a long test that needs the jars or the guide of the release, which takes bash and the git history. */
@Retention(RetentionPolicy.RUNTIME)
@Tag("long")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "a bash script builds the release")
public @interface NeedsRelease {}
