package io.fluxgossip;

import io.fluxgossip.internal.Recipients;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Selects the members whose subscribers receive an event: see {@link EventTopic#publish(Object, To)}. */
public final class To {

    private static final To ALL = new To(members -> null, "all members");

    private final Recipients recipients;
    private final String text;

    private To(Recipients recipients, String text) {
        this.recipients = recipients;
        this.text = text;
    }

    /** Selects all members, including this node. */
    public static To all() {
        return ALL;
    }

    /** Selects members by name; this node may be among them. */
    public static To members(String first, String... others) {
        List<String> names = Stream.concat(Stream.of(first), Stream.of(others)).toList();
        return new To(members -> names, String.join(", ", names));
    }

    /**
     * Selects all other members that match, for example those whose tag names another zone. The condition is evaluated
     * once, when the event is published. A node that has not met the members yet waits for them, 30 s at most.
     */
    public static To members(Predicate<Member> wanted) {
        return new To(
                members -> members.stream().filter(wanted).map(Member::name).toList(), "members that match");
    }

    @Override
    public String toString() {
        return text;
    }

    /**
     * Returns the selection, for the implementation.
     *
     * @hidden
     */
    public Recipients recipients() {
        return recipients;
    }
}
