package io.fluxgossip.codec;

import java.lang.annotation.Annotation;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.PropertyNamingStrategies;

/**
 * Refuses the properties that Jackson 2's {@code JsonNaming} renames. Jackson 3 ignores that annotation, and would read
 * the stored properties as null. It does not ask for those that have a {@code JsonProperty}.
 */
final class NamingOfJackson2 extends PropertyNamingStrategies.NamingBase {

    private static final long serialVersionUID = 1;
    private static final String ANNOTATION = "com.fasterxml.jackson.databind.annotation.JsonNaming";

    private final String typeName;
    private final boolean renamesSingleWords;

    private NamingOfJackson2(Class<?> type, Annotation naming) {
        typeName = type.getName();
        renamesSingleWords = naming.toString().contains("Upper");
    }

    static Optional<NamingOfJackson2> of(Class<?> type) {
        return JsonLayout.withSupertypes(type)
                .flatMap(base -> Stream.of(base.getDeclaredAnnotations()))
                .filter(annotation -> annotation.annotationType().getName().equals(ANNOTATION))
                .findFirst()
                .map(naming -> new NamingOfJackson2(type, naming));
    }

    @Override
    protected String translate(String property) {
        if (renamesSingleWords || !property.equals(property.toLowerCase(Locale.ROOT))) {
            throw new UnfitValueException(
                    typeName + " has @JsonNaming of Jackson 2, which Jackson 3 ignores for '" + property
                            + "'. Add @tools.jackson.databind.annotation.JsonNaming with the strategy of the stored values",
                    null);
        }
        return property;
    }
}
