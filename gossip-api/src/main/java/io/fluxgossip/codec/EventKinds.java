package io.fluxgossip.codec;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import io.fluxgossip.Change;
import io.fluxgossip.Event;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.model.Bytes;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** How elements of streams are written as JSON, for both versions of Jackson, which share their annotations. */
public final class EventKinds {

    /** The annotations to add to each type. */
    public static final Map<Class<?>, Class<?>> MIX_INS = Map.of(
            Bytes.class,
            AsArray.class,
            Change.class,
            WithKind.class,
            Event.class,
            WithKind.class,
            MemberEvent.class,
            WithKind.class);

    private EventKinds() {}

    /** Adds the kind. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    private interface WithKind {}

    /** In base 64. */
    private interface AsArray {
        @JsonValue
        byte[] toArray();
    }

    /** Passes each type with its kind, which is its name with a small first letter. */
    public static void forEach(BiConsumer<Class<?>, String> action) {
        Stream.of(Change.class, Event.class, MemberEvent.class)
                .flatMap(family -> Stream.of(family.getPermittedSubclasses()))
                .forEach(type -> {
                    String name = type.getSimpleName();
                    action.accept(type, Character.toLowerCase(name.charAt(0)) + name.substring(1));
                });
    }
}
