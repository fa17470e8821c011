package io.fluxgossip.codec;

import com.fasterxml.jackson.annotation.JsonFormat.Value;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.FromStringDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.std.DateSerializer;
import com.fasterxml.jackson.databind.util.StdDateFormat;
import java.io.IOException;
import java.time.Month;
import java.time.Year;
import java.util.Date;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Makes Jackson 2 treat those types of the JDK as Jackson 3 does whose formats differ without a setting for it. */
final class Jackson2Values {

    private Jackson2Values() {}

    static SimpleModule asIn3() {
        return asInFirstRelease()
                .addSerializer(
                        Locale.class, writtenAs(locale -> locale.equals(Locale.ROOT) ? "" : locale.toLanguageTag()))
                .addSerializer(Date.class, new Dates())
                .addDeserializer(Locale.class, new Locales())
                .addDeserializer(Month.class, new JsonDeserializer<>() {
                    @Override
                    public Month deserialize(JsonParser in, DeserializationContext context) throws IOException {
                        return in.currentToken().isNumeric() ? Month.of(in.getIntValue()) : Month.valueOf(in.getText());
                    }
                });
    }

    /** Writes dates whatever their annotations say, as its first release did. Keys may be stored in that form. */
    static SimpleModule asInFirstRelease() {
        return new SimpleModule()
                .addSerializer(Locale.class, writtenAs(Locale::toLanguageTag))
                .addSerializer(Date.class, writtenAs(Jackson2Values::isoText))
                .addSerializer(Year.class, writtenAs(Year::getValue))
                .addSerializer(Month.class, writtenAs(Month::getValue));
    }

    private static String isoText(Date date) {
        return new StdDateFormat().format(date).replace("+00:00", "Z");
    }

    private static <V> JsonSerializer<V> writtenAs(Function<V, Object> plain) {
        return new JsonSerializer<>() {
            @Override
            public void serialize(V value, JsonGenerator out, SerializerProvider provider) throws IOException {
                provider.defaultSerializeValue(plain.apply(value), out);
            }
        };
    }

    /** Leaves dates with a pattern or a shape to Jackson. The module {@code java.sql} need not be present. */
    private static final class Dates extends JsonSerializer<Date> implements ContextualSerializer {
        @Override
        @SuppressWarnings("JavaUtilDate") // the application has chosen the type
        public void serialize(Date date, JsonGenerator out, SerializerProvider provider) throws IOException {
            out.writeString(date.getClass().getName().equals("java.sql.Time") ? date.toString() : isoText(date));
        }

        @Override
        public JsonSerializer<?> createContextual(SerializerProvider provider, @Nullable BeanProperty property)
                throws JsonMappingException {
            Value format =
                    property == null ? Value.empty() : property.findPropertyFormat(provider.getConfig(), Date.class);
            boolean isCustom = format.hasPattern()
                    || format.hasTimeZone()
                    || format.getShape().isNumeric();
            return isCustom ? DateSerializer.instance.createContextual(provider, property) : this;
        }
    }

    /** Reads language tags, which Jackson 2 misreads if they have a script, and the form of {@link Locale#toString}. */
    private static final class Locales extends JsonDeserializer<Locale> {
        @Override
        public Locale deserialize(JsonParser in, DeserializationContext context) throws IOException {
            String text = in.getValueAsString("");
            return text.contains("_")
                    ? (Locale) Objects.requireNonNull(FromStringDeserializer.findDeserializer(Locale.class))
                            .deserialize(in, context)
                    : Locale.forLanguageTag(text);
        }
    }
}
