package io.fluxgossip.internal;

import io.fluxgossip.Held;
import io.fluxgossip.Member;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.confirmation.Quorum;
import java.util.Collection;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The condition of an {@link io.fluxgossip.Ack}.
 *
 * @param selection tests whether another member counts; null if all do
 * @param failure creates the error of a write that is not held, with its message
 */
public record AckParts(
        @Nullable Predicate<Member> selection, Quorum quorum, BiFunction<Held, String, GossipException> failure) {

    /**
     * Returns the members that count; null if all do. Runs code of the application, so never call it within the loop.
     */
    public @Nullable Set<NodeId> select(Collection<Member> members) {
        return selection == null
                ? null
                : members.stream().filter(selection).map(Member::id).collect(Collectors.toSet());
    }
}
