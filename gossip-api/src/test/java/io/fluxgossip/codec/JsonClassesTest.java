package io.fluxgossip.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.fluxgossip.Codec;
import io.fluxgossip.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** A JSON codec refuses an object whose classes it cannot bring back, whichever objects it has written before. */
@ParameterizedClass
@ValueSource(ints = {2, 3})
class JsonClassesTest {

    private final int jackson;

    JsonClassesTest(int jackson) {
        this.jackson = jackson;
    }

    /** Has no annotation that names the subtype. */
    sealed interface Payment permits Card {}

    /** The only kind of payment. */
    record Card(String number) implements Payment {}

    /** Holds payments at some depth, or none. */
    record Order(@Nullable Payment payment, Map<String, List<Payment>> refunds) {}

    /** Names its subtypes. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    sealed interface Delivery permits Parcel {}

    /** The only kind of delivery. */
    record Parcel(int grams) implements Delivery {}

    /** A class with subclasses, which it does not name. */
    public static class Offer {
        public String name = "tea";
    }

    /** Adds a property. */
    public static class Discount extends Offer {
        public int percent = 10;
    }

    /** Adds only what is computed or private. */
    public static class Labelled extends Offer {
        private final Object lock = new Object();

        @Override
        public String toString() {
            synchronized (lock) {
                return name;
            }
        }
    }

    /** Has a field for each class. */
    record Shelf(Discount special, List<Offer> offers) {}

    private <T> JsonFormat<T> format(Class<T> type) {
        return jackson == 2 ? Jackson2Format.standard(type) : Jackson3Format.standard(type);
    }

    private <T> Codec<T> codec(Class<T> type) {
        return new Codecs.Json<>(new CheckedJson<>(format(type), false));
    }

    @Test
    void sealedInterfaceWithoutTypeNamesIsRefusedEachTime() {
        Codec<Payment> codec = codec(Payment.class);

        for (int attempt = 0; attempt < 200; attempt++) {
            assertThatThrownBy(() -> codec.encode(new Card("1")))
                    .hasMessageContaining("Annotate Payment with @JsonTypeInfo");
        }
    }

    @Test
    void nestedInterfaceIsRefusedAfterAnyNumberOfObjectsWithoutOne() {
        Codec<Order> codec = codec(Order.class);
        for (int written = 0; written < 200; written++) {
            codec.encode(new Order(null, Map.of("a rather long key, so that no later order is larger", List.of())));
        }

        assertThatThrownBy(() -> codec.encode(new Order(new Card("1"), Map.of())))
                .hasMessageContaining("Annotate Payment");
        assertThatThrownBy(() -> codec.encode(new Order(null, Map.of("k", List.of(new Card("1"))))))
                .hasMessageContaining("Annotate Payment");
        assertThat(codec.decode(codec.encode(new Order(null, Map.of())))).isEqualTo(new Order(null, Map.of()));
    }

    @Test
    void subclassThatWouldLoseAPropertyIsRefused() {
        assertThatThrownBy(() -> codec(Offer.class).encode(new Discount()))
                .hasMessageContainingAll("without [percent]", "Annotate Offer with @JsonTypeInfo", "@JsonSubTypes");
    }

    @Test
    void subclassIsRefusedOnlyInTheFieldThatLosesIt() {
        Codec<Shelf> codec = codec(Shelf.class);
        codec.encode(new Shelf(new Discount(), List.of(new Offer())));

        assertThatThrownBy(() -> codec.encode(new Shelf(new Discount(), List.of(new Offer(), new Discount()))))
                .hasMessageContaining("without [percent]");
    }

    @Test
    void annotatedInterfaceAndSubclassWithoutFurtherPropertiesAreWritten() {
        Codec<Delivery> deliveries = codec(Delivery.class);

        assertThat(deliveries.decode(deliveries.encode(new Parcel(5)))).isEqualTo(new Parcel(5));
        assertThat(codec(Offer.class).encode(new Labelled())).isEqualTo(Bytes.utf8("{\"name\":\"tea\"}"));
    }

    /** Has only final classes. */
    record Shipment(List<Parcel> parcels) {}

    /** Has a final class that holds an interface. */
    record History(List<Order> orders) {}

    @Test
    void fieldWithOnlyFinalClassesIsNotSearchedOnceTheyHavePassed() {
        JsonFormat<Shipment> format = format(Shipment.class);
        ClassCheck check = new ClassCheck();
        Shipment first = new Shipment(List.of(new Parcel(1)));
        check.check(format, first, format.write(first));
        List<Parcel> parcels = new ArrayList<>(List.of(new Parcel(1), new Parcel(2)));
        Shipment next = new Shipment(parcels.subList(0, 2));
        byte[] json = format.write(next);

        // From here on, each access to the sublist throws.
        parcels.add(new Parcel(3));

        assertThatCode(() -> check.check(format, next, json)).doesNotThrowAnyException();
    }

    @Test
    void interfaceWithinAFinalClassThatHasPassedIsStillRefused() {
        Codec<History> codec = codec(History.class);
        codec.encode(new History(List.of(new Order(null, Map.of()))));

        assertThatThrownBy(() -> codec.encode(new History(List.of(new Order(new Card("1"), Map.of())))))
                .hasMessageContaining("Annotate Payment");
    }

    /** Writes the names of subtypes that it does not list. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    interface Voucher {}

    /** Is listed nowhere. */
    record Gift(int cents) implements Voucher {}

    @Test
    void interfaceThatNamesSubtypesWithoutListingThemIsRefused() {
        assertThatThrownBy(() -> codec(Voucher.class).encode(new Gift(1)))
                .hasMessageContaining("Annotate Voucher with @JsonSubTypes");
    }

    /** Has no annotation that names the subtype. */
    sealed interface Status permits Stage {}

    /** The only kind of status. */
    enum Stage implements Status {
        OPEN
    }

    /** Holds an enum by its interface, and by its own type. */
    record Ticket(@Nullable Status status, Set<Stage> stages) {}

    @Test
    void enumInAFieldOfItsInterfaceIsRefusedAfterAnObjectWithoutIt() {
        Codec<Ticket> codec = codec(Ticket.class);
        Ticket readable = new Ticket(null, Set.of(Stage.OPEN));
        assertThat(codec.decode(codec.encode(readable))).isEqualTo(readable);

        assertThatThrownBy(() -> codec.encode(new Ticket(Stage.OPEN, Set.of(Stage.OPEN))))
                .hasMessageContaining("Annotate Status with @JsonTypeInfo");
    }

    /** Jackson takes the constructor for one that converts a text. */
    public static final class CustomerId {
        private final String value;

        public CustomerId(String text) {
            this.value = text;
        }

        public String getValue() {
            return value;
        }
    }

    @Test
    void classWithOneFieldAndAConstructorIsRefused() {
        assertThatThrownBy(() -> codec(CustomerId.class).encode(new CustomerId("ann")))
                .hasMessageContainingAll("CustomerId", "Make it a record");
    }

    /** Has no text that it could be read from. */
    record Seat(int row, int number) {}

    /** Has a record as the key of a map. */
    record Prices(Map<Seat, Integer> bySeat) {}

    @Test
    void recordAsKeyOfAMapIsRefusedAsAKey() {
        assertThatThrownBy(() -> codec(Prices.class).encode(new Prices(Map.of(new Seat(1, 2), 5))))
                .hasMessageContainingAll("Seat", "key of a map")
                .hasMessageNotContaining("Make it a record");
    }
}
