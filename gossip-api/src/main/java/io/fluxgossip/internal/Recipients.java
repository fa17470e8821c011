package io.fluxgossip.internal;

import io.fluxgossip.Member;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The members that a {@link io.fluxgossip.To} selects. */
@FunctionalInterface
public interface Recipients {

    /**
     * Returns their names; null for all members.
     *
     * @param others the other members that are up or suspected
     */
    @Nullable
    List<String> among(List<Member> others);
}
