package io.fluxgossip.spring;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Detects that {@code fluxgossip.keys} refers to a variable that is empty or not set. */
final class MissingKeys {

    static final String PROPERTY = "fluxgossip.keys";

    /** A placeholder of Spring or of Kubernetes. Both leave one that they cannot resolve as it is. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^}\\s]+}|\\$\\([\\w.-]+\\)");

    private MissingKeys() {}

    /** Returns the mistake, without any part of a key; empty if there is none. */
    static Optional<String> find(List<String> keys, Environment environment) {
        if (keys.isEmpty()
                && Binder.get(environment)
                        .bind(PROPERTY, Bindable.listOf(String.class))
                        .isBound()) {
            return Optional.of(PROPERTY
                    + " is set but empty, so no key is required to join; set its variable, or remove the property");
        }
        if (keys.stream().anyMatch(PLACEHOLDER.asPredicate())) {
            return Optional.of(PROPERTY + " has an unresolved placeholder, whose text is the key; set its variable");
        }
        return Optional.empty();
    }
}
