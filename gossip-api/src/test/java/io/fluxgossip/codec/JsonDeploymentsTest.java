package io.fluxgossip.codec;

import static java.time.Duration.ofMinutes;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.CodecException;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/** Versions of an application with different classes share a topic. */
class JsonDeploymentsTest {

    /** Returns the stored text after an update by a version with this class. */
    private static <T> String afterUpdate(String stored, Class<T> type, UnaryOperator<T> change) {
        return afterUpdate(stored, Codec.json(type), change);
    }

    private static <T> String afterUpdate(String stored, Codec<T> codec, UnaryOperator<T> change) {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            Topic<String, String> texts = cluster.node("n1").topic(TopicSpec.of("t", Codec.utf8(), Codec.utf8()));
            Topic<String, T> objects = cluster.node("n2").topic(TopicSpec.of("t", Codec.utf8(), codec));
            cluster.await(texts.put("k", stored.replace('\'', '"')));
            cluster.runUntilConverged();
            cluster.await(objects.update("k", old -> change.apply(requireNonNull(old))));
            cluster.runUntilConverged();
            return String.valueOf(texts.get("k")).replace('"', '\'');
        }
    }

    private static <T> void assertRefused(String stored, Class<T> type, UnaryOperator<T> change) {
        assertThatThrownBy(() -> afterUpdate(stored, type, change))
                .isInstanceOf(CodecException.class)
                .hasMessageContaining("this version does not know");
    }

    private record Line(int id, String article) {}

    private record Order(int id, List<Line> lines) {}

    private record Customer(List<Order> orders) {}

    @Test
    void lineOfANewOrderInheritsNothingFromTheRemovedOrder() {
        String stored = "{'orders':[{'id':17,'lines':[{'id':1,'article':'tea','refunded':true}]}]}";
        Customer next = new Customer(List.of(new Order(18, List.of(new Line(1, "kettle")))));

        assertThat(afterUpdate(stored, Customer.class, _ -> next))
                .contains("kettle")
                .doesNotContain("refunded");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, defaultImpl = Other.class)
    private sealed interface ByProperty {}

    private record Other() implements ByProperty {}

    @JsonTypeInfo(
            use = JsonTypeInfo.Id.SIMPLE_NAME,
            include = JsonTypeInfo.As.WRAPPER_ARRAY,
            defaultImpl = InArray.class)
    private sealed interface ByArray {}

    private record InArray() implements ByArray {}

    @JsonTypeInfo(
            use = JsonTypeInfo.Id.SIMPLE_NAME,
            include = JsonTypeInfo.As.WRAPPER_OBJECT,
            defaultImpl = InObject.class)
    private sealed interface ByObject {}

    private record InObject() implements ByObject {}

    private record Payments(String note, ByProperty first, ByArray second, ByObject third) {
        Payments withNote() {
            return new Payments("paid", first, second, third);
        }
    }

    @Test
    void updateFailsBesideASubtypeThatIsReadAsTheFallback() {
        assertRefused("{'first':{'@type':'Voucher','code':'x'}}", Payments.class, Payments::withNote);
        assertRefused("{'first':{'@type':'Cash'}}", Payments.class, Payments::withNote);
        assertRefused("{'second':['Voucher',{'code':'x'}]}", Payments.class, Payments::withNote);
        assertThatThrownBy(() -> afterUpdate("{'third':{'Voucher':{'code':'x'}}}", Payments.class, Payments::withNote))
                .hasMessageContainingAll("nothing was written", "'third'");
    }

    @Test
    void fallbackThatIsStoredUnderItsOwnNameOrNoneKeepsItsProperties() {
        for (String part : List.of(
                "'first':{'@type':'Other','code':'x'}",
                "'first':{'code':'x'}",
                "'second':['InArray',{'code':'x'}]",
                "'third':{'InObject':{'code':'x'}}")) {
            assertThat(afterUpdate("{" + part + "}", Payments.class, Payments::withNote))
                    .contains("paid", "'code':'x'");
        }
    }

    private interface Unannotated {}

    @JsonTypeName("other")
    private record OfProperty() implements Unannotated {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, defaultImpl = Void.class)
    private interface OrNull {}

    @JsonTypeInfo(
            use = JsonTypeInfo.Id.NAME,
            include = JsonTypeInfo.As.EXISTING_PROPERTY,
            property = "type",
            defaultImpl = WithGetter.class)
    private interface ByGetter {}

    private record WithGetter() implements ByGetter {
        @JsonProperty
        public String type() {
            return "other";
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, defaultImpl = Card.class)
    @JsonSubTypes(
            @JsonSubTypes.Type(
                    value = Card.class,
                    names = {"card", "credit-card"}))
    private interface TwoNames {}

    @JsonTypeName("card")
    private record Card() implements TwoNames {}

    private record MorePayments(
            String note,

            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, defaultImpl = OfProperty.class)
            Unannotated first,

            OrNull second,
            ByGetter third,
            TwoNames fourth) {
        MorePayments withNote() {
            return new MorePayments("paid", first, second, third, fourth);
        }
    }

    @Test
    void updateFailsBesideAnUnknownSubtypeWhereverItsFallbackIsNamed() {
        assertRefused("{'first':{'@type':'voucher'}}", MorePayments.class, MorePayments::withNote);
        assertRefused("{'second':{'@type':'voucher'}}", MorePayments.class, MorePayments::withNote);
        assertRefused("{'third':{'type':'voucher'}}", MorePayments.class, MorePayments::withNote);
        assertRefused("{'fourth':{'@type':'voucher'}}", MorePayments.class, MorePayments::withNote);
    }

    private record InMap(String note, Map<String, OrNull> payments) {}

    private record InList(String note, List<? extends OrNull> payments) {}

    private record InOptional(String note, Optional<OrNull> payment) {}

    @Test
    void updateFailsBesideAnUnknownSubtypeThatAContainerReadsAsNull() {
        assertRefused("{'payments':{'a':{'@type':'voucher'}}}", InMap.class, old -> new InMap("paid", old.payments));
        assertRefused("{'payments':[{'@type':'voucher'}]}", InList.class, old -> new InList("paid", old.payments));
        assertRefused("{'payment':{'@type':'voucher'}}", InOptional.class, old -> new InOptional("paid", old.payment));
        assertRefused("[{'@type':'voucher'}]", OrNull[].class, old -> Arrays.copyOf(old, 2));
    }

    private record Envelope<T>(String note, Coupon beside, T payload) {}

    @Test
    void updateFailsBesideAnUnknownSubtypeInAGenericWrapper() {
        Codec<Envelope<OrNull>> codec = Codec.json(new JsonMapper(), new TypeReference<>() {});
        String stored = "{'beside':{'hasExpired':false},'payload':{'@type':'voucher'}}";

        assertThatThrownBy(() -> afterUpdate(stored, codec, old -> new Envelope<>("paid", old.beside, old.payload)))
                .hasMessageContaining("this version does not know");
    }

    private record Coupon(boolean hasExpired) {}

    private record Basket(String note, @Nullable Coupon coupon) {
        Basket {
            coupon = coupon == null || coupon.hasExpired ? null : coupon;
        }
    }

    @Test
    void objectThatAConstructorDropsDoesNotFailAnUpdate() {
        assertThat(afterUpdate(
                        "{'coupon':{'hasExpired':true}}", Basket.class, basket -> new Basket("paid", basket.coupon)))
                .isEqualTo("{'note':'paid','coupon':null}");
        assertThat(afterUpdate("[{'coupon':{'hasExpired':true}}]", Basket[].class, old -> Arrays.copyOf(old, 2)))
                .isEqualTo("[{'note':null,'coupon':null},null]");
    }

    @Test
    void secondNameOfAFallbackIsKnown() {
        assertThat(afterUpdate("{'fourth':{'@type':'credit-card'}}", MorePayments.class, MorePayments::withNote))
                .contains("paid", "card");
    }

    @JsonIgnoreProperties("zip")
    private record Address(String street) {}

    @JsonIgnoreProperties("password")
    private record User(String name, @JsonUnwrapped Address address) {}

    @Test
    void ownerOfAnUnwrappedObjectDropsWhatEitherIgnores() {
        String stored = "{'name':'a','password':'secret','street':'Hill Road','zip':'1','flat':'7b'}";

        assertThat(afterUpdate(stored, User.class, user -> new User("b", user.address())))
                .isEqualTo("{'name':'b','street':'Hill Road','flat':'7b'}");
        assertRefused(stored, User.class, user -> new User(user.name(), new Address("Sea Lane")));
    }

    private record Shop(
            String name, @JsonUnwrapped(prefix = "at_") Address address) {}

    @Test
    void ignoredPropertyOfAnUnwrappedObjectIsDroppedBehindItsPrefix() {
        assertThat(afterUpdate(
                        "{'name':'a','at_street':'Hill Road','at_zip':'1'}",
                        Shop.class,
                        shop -> new Shop("b", shop.address())))
                .isEqualTo("{'name':'b','at_street':'Hill Road'}");
    }

    @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    private record Renamed(String firstName) {}

    @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    private record NamedByHand(
            String title, @JsonProperty("last_name") String lastName) {}

    @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    @tools.jackson.databind.annotation.JsonNaming(
            tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy.class)
    private record NamedForBoth(String firstName) {}

    @Test
    void namingOfJackson2IsRefusedWhereJackson3WouldUseAnotherName() {
        assertThatThrownBy(() -> afterUpdate("{'first_name':'a'}", Renamed.class, name -> name))
                .hasStackTraceContaining("@tools.jackson.databind.annotation.JsonNaming");
        assertThatThrownBy(() -> Codec.json(Renamed.class).encode(new Renamed("a")))
                .hasMessageContaining("@tools.jackson.databind.annotation.JsonNaming");

        assertThat(Codec.json(NamedByHand.class)
                        .encode(new NamedByHand("a", "b"))
                        .toUtf8())
                .contains("title", "last_name");
        assertThat(Codec.json(NamedForBoth.class).encode(new NamedForBoth("a")).toUtf8())
                .contains("first_name");
    }

    private record Lossy(
            int id,
            SortedMap<String, String> tags,

            @JsonProperty(access = JsonProperty.Access.READ_ONLY) @Nullable
            String label) {}

    @Test
    void nodeWhoseUnchangedKeysAreReadBackDifferentlyIsReady() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            TopicSpec<Lossy, String> bans = TopicSpec.of("bans", Codec.json(Lossy.class), Codec.utf8());
            SortedMap<String, String> tags = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            tags.putAll(Map.of("a", "1", "B", "2"));
            cluster.await(cluster.topics(bans)
                    .getFirst()
                    .putAll(Map.of(new Lossy(1, tags, "x"), "x", new Lossy(2, tags, "x"), "x")));

            Topic<Lossy, String> later = cluster.add("later").topic(bans);
            cluster.await(later.ready());

            assertThat(later.get(new Lossy(1, tags, "x"))).isEqualTo("x");
        }
    }

    private record Tenant(String name) {}

    private record LongerTenant(String name, String id) {}

    private record Key(Tenant tenant, int id) {}

    private record LongerKey(Tenant tenant, int id, String device) {}

    private record LongerInside(LongerTenant tenant, int id) {}

    private record Reordered(int id, Tenant tenant) {}

    private record Retyped(Tenant tenant, String id) {}

    @ParameterizedTest
    @ValueSource(classes = {LongerKey.class, LongerInside.class, Reordered.class, Retyped.class})
    void nodeWhoseKeysHaveOtherPropertiesStaysUnready(Class<?> changedKey) {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            TopicSpec<Key, String> bans = TopicSpec.of("bans", Codec.json(Key.class), Codec.utf8());
            Tenant tenant = new Tenant("shop");
            cluster.await(
                    cluster.topics(bans).getFirst().putAll(Map.of(new Key(tenant, 1), "x", new Key(tenant, 2), "x")));

            var same = cluster.add("same").topic(bans).ready().toFuture();
            var changed = cluster.add("changed")
                    .topic(TopicSpec.of("bans", Codec.json(changedKey), Codec.utf8()))
                    .ready()
                    .toFuture();
            cluster.advance(ofMinutes(1));

            assertThat(same).isCompleted();
            assertThat(changed).isNotDone();
        }
    }
}
