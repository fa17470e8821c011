package io.fluxgossip.spring;

import io.fluxgossip.Agreement;
import io.fluxgossip.Change;
import io.fluxgossip.Diff;
import io.fluxgossip.Event;
import io.fluxgossip.Explanation;
import io.fluxgossip.Health;
import io.fluxgossip.Held;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Snapshot;
import io.fluxgossip.model.Bytes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeReference;

/** Tells ahead-of-time compilation which types of this library Jackson reads by reflection. */
final class JsonHints implements RuntimeHintsRegistrar {

    /** Types that are not visible from here. */
    private static final List<String> HIDDEN = List.of(
            "io.fluxgossip.codec.EventKinds$WithKind",
            "io.fluxgossip.codec.EventKinds$AsArray",
            "io.fluxgossip.spring.cloud.Services$Offer");

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
        BindingReflectionHintsRegistrar binding = new BindingReflectionHintsRegistrar();
        Stream.of(Change.class, Event.class, MemberEvent.class).forEach(family -> {
            binding.registerReflectionHints(hints.reflection(), family);
            binding.registerReflectionHints(hints.reflection(), family.getPermittedSubclasses());
        });
        binding.registerReflectionHints(
                hints.reflection(),
                Diff.class,
                Snapshot.class,
                Agreement.class,
                Health.class,
                Explanation.class,
                Held.class);
        hints.reflection().registerType(Bytes.class, MemberCategory.INVOKE_PUBLIC_METHODS);
        HIDDEN.forEach(name -> hints.reflection()
                .registerType(
                        TypeReference.of(name),
                        MemberCategory.INVOKE_DECLARED_CONSTRUCTORS,
                        MemberCategory.INVOKE_DECLARED_METHODS));
    }
}
