package io.fluxgossip.codec;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.fluxgossip.Codec;
import io.fluxgossip.SetTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.CodecException;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** What a JSON codec makes of the bytes that another version has written. The node n1 reads and writes them as text. */
@ParameterizedClass
@ValueSource(strings = {"Jackson 2", "Jackson 3", "own mapper"})
@Tag("virtual-time")
class JsonUpdatesAndKeysTest {

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(2, 1);

    private final Topic<String, String> texts = cluster.node("n1").topic(TopicSpec.of("t", Codec.utf8(), Codec.utf8()));
    private final String mapper;

    JsonUpdatesAndKeysTest(String mapper) {
        this.mapper = mapper;
    }

    /** One line of a cart. */
    record Item(String sku, int count) {}

    /** Has objects in a field, a list, a set and a map. */
    record Cart(
            @Nullable Item first,
            @Nullable List<Item> list,
            @Nullable Set<Item> set,
            @Nullable Map<String, Item> map) {}

    /** Has been renamed. */
    record Article(@JsonAlias("title") String name) {}

    /** A key whose parts have no order, except for the list. */
    record Audience(Set<String> roles, Map<String, Integer> limits, List<String> path) {}

    private <T> Codec<T> codec(Class<T> type) {
        return switch (mapper) {
            case "Jackson 2" -> new Codecs.Json<>(new CheckedJson<>(Jackson2Format.standard(type), false));
            case "Jackson 3" -> Codec.json(type);
            default -> Codec.json(JsonMapper.builder().build(), type);
        };
    }

    private static String json(String withSingleQuotes) {
        return withSingleQuotes.replace('\'', '"');
    }

    private <T> @Nullable String afterUpdate(String stored, Class<T> type, UnaryOperator<T> change) {
        Topic<String, T> typed = cluster.node("n2").topic(TopicSpec.of("t", Codec.utf8(), codec(type)));
        texts.put("k", json(stored)).block();
        cluster.advance(ofSeconds(2));
        typed.update("k", value -> change.apply(Objects.requireNonNull(value))).block();
        cluster.advance(ofSeconds(2));
        return texts.get("k");
    }

    @Test
    void updateKeepsUnknownPropertiesExactly() {
        String unknown =
                "'paths':['/a',null],'price':2.50,'zero':-0.0,'large':1.2345678E7,'huge':123456789012345678901234567890,'on':true}";

        assertThat(afterUpdate("{'sku':'a','count':1," + unknown, Item.class, item -> new Item("a", 2)))
                .isEqualTo(json("{'sku':'a','count':2," + unknown));
    }

    @Test
    void unchangedPartsKeepTheirPropertiesWhereverTheyMove() {
        String stored = "{'first':{'sku':'a','count':1,'x':1},'list':[{'sku':'b','count':1,'x':2},"
                + "{'sku':'c','count':1,'x':3}],'map':{'m':{'sku':'m','count':1,'x':4}}}";
        UnaryOperator<Cart> move = cart -> {
            List<Item> list = Objects.requireNonNull(cart.list());
            return new Cart(
                    list.getLast(),
                    Arrays.asList(new Item("d", 1), cart.first(), list.getFirst()),
                    null,
                    Map.of(
                            "n",
                            Objects.requireNonNull(cart.map())
                                    .values()
                                    .iterator()
                                    .next()));
        };

        assertThat(afterUpdate(stored, Cart.class, move))
                .isEqualTo(json(
                        "{'first':{'sku':'c','count':1,'x':3},'list':[{'sku':'d','count':1},{'sku':'a','count':1,'x':1},"
                                + "{'sku':'b','count':1,'x':2}],'set':null,'map':{'n':{'sku':'m','count':1,'x':4}}}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'first':%s}", "{'list':[%s]}", "{'set':[%s]}", "{'map':{'m':%s}}"})
    void changeOfAPartWithoutAnIdFailsAndNamesThePropertyAndTheWaysOut(String place) {
        String stored = place.formatted("{'sku':'a','count':1,'x':1}");
        Item changed = new Item("a", 2);
        Cart updated = new Cart(changed, List.of(changed), Set.of(changed), Map.of("m", changed));

        assertThatThrownBy(() -> afterUpdate(stored, Cart.class, _ -> updated))
                .isInstanceOf(CodecException.class)
                .hasMessageContainingAll("nothing was written", "Item", "'x'", "'id'", "@JsonIgnoreProperties(\"x\")");
        cluster.advance(ofSeconds(2));
        assertThat(texts.get("k")).isEqualTo(json(stored));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'map':{'ann':{'sku':'','count':2,'x':1},'bob':{'sku':'','count':1,'x':2}}}",
                "{'map':{'eve':{'sku':'','count':1,'x':1}}}",
                "{'first':{'sku':'','count':2,'x':1}}"
            })
    void newPartInheritsNothingFromAnEqualOneInAnotherPlace(String stored) {
        Cart updated = new Cart(null, null, null, Map.of("ann", new Item("", 1), "bob", new Item("", 2)));

        assertThatThrownBy(() -> afterUpdate(stored, Cart.class, _ -> updated)).hasMessageContaining("'x'");
    }

    /** Holds an object whose class only the declaration of a field names. */
    record Box<T>(@Nullable String id, int amount, T content) {}

    /** Has generic elements. */
    record Shelf(List<Box<Item>> list, Set<Box<Item>> set) {}

    @Test
    void unchangedPartWithinAChangedElementKeepsItsPropertiesAndThatOfARemovedOneGoes() {
        String stored = "{'list':[{'amount':1,'content':{'sku':'a','count':1,'x':1}},"
                + "{'id':'b','amount':1,'content':{'sku':'b','count':1,'x':2}}],'set':[]}";

        assertThat(afterUpdate(
                        stored,
                        Shelf.class,
                        shelf -> new Shelf(
                                List.of(new Box<>(
                                        null, 2, shelf.list().getFirst().content())),
                                Set.of())))
                .contains(json("[{'id':null,'amount':2,'content':{'sku':'a','count':1,'x':1}}]"));
    }

    @Test
    void genericElementsOfASetKeepTheirOwnProperties() {
        List<String> boxes = IntStream.range(0, 20)
                .mapToObj(i -> "{'id':null,'amount':1,'content':{'sku':'s','count':" + (20 - i) + ",'x':" + i + "}}")
                .toList();

        assertThat(afterUpdate(
                        "{'list':null,'set':" + boxes + "}", Shelf.class, shelf -> new Shelf(List.of(), shelf.set())))
                .contains(boxes.stream().map(JsonUpdatesAndKeysTest::json).toList());
    }

    /** Is identified by its id. */
    record Login(String id, String role) {}

    /** Has a list of them. */
    record Account(List<Login> logins) {}

    @Test
    void elementWithAnIdKeepsItsPropertiesAndOneWithANewIdGetsNone() {
        String stored = "{'logins':[{'id':'boss','role':'a','admin':true},{'id':'ann','role':'b','path':'/a'}]}";
        List<Login> updated = List.of(new Login("guest", "a"), new Login("ann", "c"));

        assertThat(afterUpdate(stored, Account.class, account -> new Account(updated)))
                .contains(json("[{'id':'guest','role':'a'},{'id':'ann','role':'c','path':'/a'}]"));
    }

    /** Has a field whose name only ends with "id". */
    record Quote(String id, int bid) {}

    /** Has a list of them. */
    record Board(List<Quote> quotes) {}

    @Test
    void onlyThePropertyIdIdentifiesAPart() {
        Board updated = new Board(List.of(new Quote("a", 2)));

        assertThat(afterUpdate("{'quotes':[{'id':'a','bid':1,'x':1}]}", Board.class, _ -> updated))
                .isEqualTo(json("{'quotes':[{'id':'a','bid':2,'x':1}]}"));
    }

    /** A way to pay. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    sealed interface Payment {}

    /** Has the same properties as a bank account. */
    record Card(int id) implements Payment {}

    /** Has the same properties as a card. */
    record Bank(int id) implements Payment {}

    /** Has one way to pay. */
    record Customer(Payment payment) {}

    @Test
    void partOfAnotherClassInheritsNothing() {
        String card = "{'@type':'Card','id':1,'verified':true}";

        assertThatThrownBy(
                        () -> afterUpdate("{'payment':" + card + "}", Customer.class, _ -> new Customer(new Bank(1))))
                .hasMessageContaining("'verified'");
    }

    @Test
    void valueOfAnotherClassInheritsNothing() {
        assertThatThrownBy(
                        () -> afterUpdate("{'@type':'Card','id':1,'verified':true}", Payment.class, _ -> new Bank(1)))
                .hasMessageContaining("'verified'");
    }

    /** Has elements that cannot be read by themselves. */
    record Wallet(Set<Box<Payment>> boxes) {}

    @Test
    void setInAnotherOrderWithoutUnknownPropertiesIsChanged() {
        List<String> boxes = IntStream.range(0, 20)
                .mapToObj(i -> "{'id':null,'amount':1,'content':{'@type':'" + (i % 2 == 0 ? "Card" : "Bank") + "','id':"
                        + i + "}}")
                .toList();
        Wallet replaced = new Wallet(Set.of(new Box<>(null, 2, new Card(1))));

        assertThat(afterUpdate("{'boxes':" + boxes + "}", Wallet.class, _ -> replaced))
                .contains(json("'amount':2"));
    }

    /** Has its type name as the key of a further object. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    record Wrapped(int count) {}

    @Test
    void valueInAWrapperKeepsItsProperties() {
        assertThat(afterUpdate("{'Wrapped':{'count':1,'x':1}}", Wrapped.class, _ -> new Wrapped(2)))
                .isEqualTo(json("{'Wrapped':{'count':2,'x':1}}"));
    }

    @Test
    void removalOfOneOfTwoElementsThatDifferOnlyInUnknownPropertiesFails() {
        String stored = "{'list':[{'sku':'a','count':1,'x':1},{'sku':'a','count':1,'x':2}]}";
        Cart updated = new Cart(null, List.of(new Item("a", 1)), null, null);

        assertThatThrownBy(() -> afterUpdate(stored, Cart.class, _ -> updated)).hasMessageContaining("'x'");
    }

    @Test
    void elementsOfASetThatThisVersionReadsAsOneAllStay() {
        String stored = "{'set':[{'sku':'a','count':1,'x':1},{'sku':'a','count':1},{'sku':'b','count':1,'x':3}]}";
        Cart updated = new Cart(null, null, Set.of(new Item("a", 1)), null);

        assertThat(afterUpdate(stored, Cart.class, _ -> updated))
                .contains(json("'set':[{'sku':'a','count':1,'x':1},{'sku':'a','count':1}]"));
    }

    /** No longer stores two of its properties. */
    @JsonIgnoreProperties(value = "fax", ignoreUnknown = true)
    record User(String name, @JsonIgnore @Nullable String password) {}

    /** Has a list of them. */
    record Team(List<User> users) {}

    @Test
    void propertiesThatTheClassIgnoresByNameAreDroppedFromChangedAndUnchangedParts() {
        String stored = "{'users':[{'name':'a','password':'p','fax':'1'},{'name':'b','password':'q','fax':'2','x':1}]}";
        Team updated = new Team(List.of(new User("c", null), new User("b", null)));

        assertThat(afterUpdate(stored, Team.class, _ -> updated))
                .isEqualTo(json("{'users':[{'name':'c'},{'name':'b','x':1}]}"));
    }

    @Test
    void updateThatChangesNothingDropsAnIgnoredProperty() {
        assertThat(afterUpdate("{'name':'a','password':'p'}", User.class, user -> user))
                .isEqualTo(json("{'name':'a'}"));
    }

    /** Has a list of renamed elements, and counts them. */
    record Menu(List<Dish> dishes) {}

    /** Has been renamed, and counts its instances. */
    record Dish(int id, @JsonAlias("title") String name) {
        static final AtomicInteger CREATED = new AtomicInteger();

        Dish {
            CREATED.incrementAndGet();
        }
    }

    @Test
    void updateAfterAnAliasReadsEachElementAFewTimes() {
        List<String> dishes = IntStream.range(0, 500)
                .mapToObj(i -> "{'id':" + i + ",'title':'t','x':1}")
                .toList();
        int before = Dish.CREATED.get();

        String updated = afterUpdate(
                "{'dishes':" + dishes + "}",
                Menu.class,
                menu -> new Menu(menu.dishes().reversed()));

        assertThat(updated)
                .startsWith(json("{'dishes':[{'id':499,'name':'t','x':1},"))
                .doesNotContain("title");
        assertThat(Dish.CREATED.get() - before).isLessThan(10 * dishes.size());
    }

    @Test
    void elementWhoseUnknownPropertyIsNullIsReplaced() {
        String stored = "{'list':[{'sku':'a','count':1,'x':null},{'sku':'b','count':1,'x':2}]}";
        Cart replaced = new Cart(null, List.of(new Item("c", 1), new Item("b", 1)), null, null);

        assertThat(afterUpdate(stored, Cart.class, cart -> replaced))
                .contains(json("[{'sku':'c','count':1},{'sku':'b','count':1,'x':2}]"));
    }

    /** Differs from others only within a list. */
    record Rule(List<String> users) {}

    /** Has a set of them. */
    record Policy(Set<Rule> rules, int revision) {}

    @Test
    @Tag("long")
    void elementsOfALargeSetThatDifferOnlyInAListKeepTheirOwnProperties() {
        List<String> rules = IntStream.range(0, 2_000)
                .mapToObj(i -> "{'users':['u" + i + "'],'x':" + i + "}")
                .toList();

        String updated = afterUpdate(
                "{'rules':" + rules + ",'revision':1}", Policy.class, policy -> new Policy(policy.rules(), 2));

        assertThat(updated)
                .contains(rules.stream().map(JsonUpdatesAndKeysTest::json).toList());
    }

    @Test
    void aliasDoesNotUndoAnUpdateAndOtherPropertiesStay() {
        assertThat(afterUpdate("{'title':'tea','x':1}", Article.class, article -> new Article("mate")))
                .isEqualTo(json("{'name':'mate','x':1}"));
    }

    private static Audience audience(String first, String second) {
        Map<String, Integer> limits = new LinkedHashMap<>();
        List.of(first, second).forEach(role -> limits.put(role, 1));
        return new Audience(new LinkedHashSet<>(List.of(first, second)), limits, List.of("z", "a"));
    }

    private Topic<Audience, String> menus() {
        return cluster.node("n2").topic(TopicSpec.of("t", codec(Audience.class), Codec.utf8()));
    }

    @Test
    void equalKeysHaveEqualBytes() {
        Topic<Audience, String> menus = menus();
        menus.put(audience("buyer", "admin"), "full").block();
        cluster.advance(ofSeconds(2));

        assertThat(menus.get(audience("admin", "buyer"))).isEqualTo("full");
        assertThat(texts.keys())
                .containsExactly(json("{'roles':['admin','buyer'],'limits':{'admin':1,'buyer':1},'path':['z','a']}"));
    }

    @Test
    void keyThatIsStoredInAnotherOrderIsReadReplacedAndRemoved() {
        Topic<Audience, String> menus = menus();
        assertThat(menus.get(audience("admin", "buyer"))).isNull();
        String stored = json("{'roles':['buyer','admin'],'limits':{'admin':1,'buyer':1},'path':['z','a']}");
        texts.put(stored, "full").block();
        cluster.advance(ofSeconds(2));

        assertThat(menus.get(audience("admin", "buyer"))).isEqualTo("full");
        menus.put(audience("buyer", "admin"), "short").block();
        cluster.advance(ofSeconds(2));
        assertThat(texts.snapshot()).isEqualTo(Map.of(stored, "short"));
        menus.remove(audience("admin", "buyer")).block();
        assertThat(menus.size()).isZero();
    }

    /** A key that counts its instances. */
    record Counted(Set<String> names) {
        static final AtomicInteger CREATED = new AtomicInteger();

        Counted {
            CREATED.incrementAndGet();
        }
    }

    @Test
    @Tag("long")
    void lookupOfAnAbsentKeyDoesNotDecodeKeysThatWereOnlyOverwritten() {
        Topic<Counted, String> topic = cluster.node("n2").topic(TopicSpec.of("u", codec(Counted.class), Codec.utf8()));
        Counted absent = new Counted(Set.of("x", "y"));
        List<Counted> keys = IntStream.range(0, 5_000)
                .mapToObj(i -> new Counted(Set.of("a" + i, "b")))
                .toList();
        keys.forEach(key -> topic.put(key, "first").block());
        assertThat(topic.get(absent)).isNull();
        keys.forEach(key -> topic.put(key, "second").block());
        int before = Counted.CREATED.get();

        assertThat(topic.get(absent)).isNull();

        assertThat(Counted.CREATED).hasValue(before);
    }

    @Test
    void equalElementsOfASetTopicHaveEqualBytes() {
        SetTopic<String, Audience> sets =
                cluster.node("n2").topic(TopicSpec.set("s", Codec.utf8(), codec(Audience.class)));
        sets.add("k", audience("buyer", "admin")).block();

        assertThat(sets.contains("k", audience("admin", "buyer"))).isTrue();
        assertThat(sets.remove("k", audience("admin", "buyer")).block()).isNotNull();
        assertThat(sets.elements("k")).isEmpty();
        assertThat(sets.remove("k", audience("admin", "buyer")).block()).isNull();
    }

    @Test
    void lookupInALargeSetDecodesOnlyElementsThatAreNew() {
        SetTopic<String, Counted> sets =
                cluster.node("n2").topic(TopicSpec.set("s", Codec.utf8(), codec(Counted.class)));
        Counted absent = new Counted(Set.of("x", "y"));
        IntStream.range(0, 1_000)
                .forEach(i -> sets.add("k", new Counted(Set.of("a" + i, "b"))).block());
        assertThat(sets.contains("k", absent)).isFalse();
        sets.add("k", new Counted(Set.of("c", "d"))).block();
        int before = Counted.CREATED.get();

        assertThat(sets.contains("k", absent)).isFalse();

        assertThat(Counted.CREATED.get() - before).isLessThan(3);
    }

    /** A key whose set has a format of its own. */
    record Stay(@JsonFormat(pattern = "dd.MM.yyyy") Set<LocalDate> nights) {}

    @Test
    void keyWithAFormattedSetIsListed() {
        Topic<Stay, String> prices = cluster.node("n2").topic(TopicSpec.of("u", codec(Stay.class), Codec.utf8()));
        Stay stay = new Stay(Set.of(LocalDate.of(2030, 1, 2), LocalDate.of(2030, 1, 3)));

        prices.put(stay, "150").block();

        assertThat(List.copyOf(prices.snapshot().keySet())).containsExactly(stay);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void elementThatIsStoredInOtherOrdersIsFoundAndRemovedInAllOfThem(int otherElements) {
        SetTopic<String, String> raw = cluster.node("n1").topic(TopicSpec.set("s", Codec.utf8(), Codec.utf8()));
        SetTopic<String, Audience> sets =
                cluster.node("n2").topic(TopicSpec.set("s", Codec.utf8(), codec(Audience.class)));
        String otherPath = json("{'roles':['buyer','admin'],'limits':{'admin':1,'buyer':1},'path':['a','z']}");
        Stream.of(
                        "{'roles':['buyer','admin'],'limits':{'admin':1,'buyer':1},'path':['z','a']}",
                        "{'roles':['admin','buyer'],'limits':{'buyer':1,'admin':1},'path':['z','a']}",
                        otherPath)
                .forEach(element -> raw.add("k", json(element)).block());
        IntStream.range(0, otherElements)
                .forEach(i -> sets.add("k", audience("a" + i, "b")).block());
        cluster.advance(ofSeconds(2));

        assertThat(sets.contains("k", audience("admin", "buyer"))).isTrue();
        sets.remove("k", audience("admin", "buyer")).block();
        cluster.advance(ofSeconds(2));

        assertThat(raw.elements("k")).contains(otherPath).hasSize(otherElements + 1);
    }
}
