package io.fluxgossip.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.fluxgossip.Codec;
import java.util.Currency;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Equal objects have equal bytes, and the bytes of stored keys stay as they are. */
class StrictJsonTest {

    /** A polymorphic type that is written with its type name. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, defaultImpl = Guest.class)
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Admin.class, name = "admin"),
        @JsonSubTypes.Type(value = Guest.class, name = "guest")
    })
    private interface Role {}

    private record Admin(String of) implements Role {}

    private record Guest(String of) implements Role {}

    private record User(Set<Role> roles) {}

    private record Nested(Set<List<Role>> teams, Map<Locale, Set<Role>> byLocale, Map<Currency, Role> byCurrency) {}

    private record Numbers(Set<Integer> set, Map<Integer, String> map, Object any) {}

    private static Nested nested(int first) {
        Nested nested = new Nested(new LinkedHashSet<>(), new LinkedHashMap<>(), new LinkedHashMap<>());
        List<Role> roles = List.of(new Admin("shop"), new Guest("shop"));
        for (int i : List.of(first, 1 - first)) {
            Locale locale = List.of(Locale.UK, Locale.US).get(i);
            nested.teams.add(List.of(roles.get(i)));
            nested.byLocale.put(locale, new LinkedHashSet<>(List.of(roles.get(first), roles.get(1 - first))));
            nested.byCurrency.put(Currency.getInstance(locale), roles.get(i));
        }
        return nested;
    }

    @Test
    void keysWithoutAnOrderAndPolymorphicElementsAreSorted() {
        Codec<Nested> codec = Codec.strictJson(Nested.class);
        assertThat(codec.encode(nested(0)).toUtf8())
                .isEqualTo(codec.encode(nested(1)).toUtf8());
        assertThat(codec.decode(codec.encode(nested(0)))).isEqualTo(nested(1));
    }

    @Test
    void elementsKeepTheOrderOfTheirJsonAndKeysTheirNaturalOrder() {
        assertThat(Codec.strictJson(Numbers.class)
                        .encode(new Numbers(Set.of(9, 10), Map.of(9, "a", 10, "b"), Map.of("y", Set.of(2, 1), "x", 0)))
                        .toUtf8())
                .isEqualTo("{\"set\":[10,9],\"map\":{\"9\":\"a\",\"10\":\"b\"},\"any\":{\"x\":0,\"y\":[1,2]}}");
    }

    @Test
    void aSetOfTheDefaultTypeStaysWithoutTypeNames() {
        assertThat(Codec.strictJson(User.class)
                        .encode(new User(Set.of(new Guest("shop"))))
                        .toUtf8())
                .isEqualTo("{\"roles\":[{\"of\":\"shop\"}]}");
    }
}
