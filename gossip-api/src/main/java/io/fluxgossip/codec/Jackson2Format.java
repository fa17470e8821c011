package io.fluxgossip.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.DefaultAccessorNamingStrategy;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.StdDateFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Month;
import java.time.Year;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Writes and reads one type with Jackson 2, set up like the defaults of Jackson 3, so that both write equal keys. */
record Jackson2Format<T>(JsonMapper mapper, Class<T> rawType) implements JsonFormat<T> {

    /** Modules whose work Jackson 3 does itself. They are used if the application has them. */
    private static final List<String> BUILT_INTO_3 = List.of(
            "com.fasterxml.jackson.datatype.jsr310.JavaTimeModule",
            "com.fasterxml.jackson.datatype.jdk8.Jdk8Module",
            "com.fasterxml.jackson.module.paramnames.ParameterNamesModule");

    private static final ClassValue<JsonMapper> STANDARD =
            JsonFormat.perClass(type -> builder(type).build());

    static <T> JsonFormat<T> standard(Class<T> type) {
        return new Jackson2Format<>(STANDARD.get(type), type);
    }

    private static JsonMapper.Builder builder(Class<?> type) {
        JsonMapper.Builder builder = JsonMapper.builder()
                .typeFactory(TypeFactory.defaultInstance().withClassLoader(JsonFormat.loaderFor(type)))
                .enable(
                        MapperFeature.SORT_PROPERTIES_ALPHABETICALLY,
                        MapperFeature.SORT_CREATOR_PROPERTIES_BY_DECLARATION_ORDER,
                        MapperFeature.USE_STD_BEAN_NAMING)
                .disable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS, MapperFeature.USE_GETTERS_AS_SETTERS)
                .accessorNaming(new DefaultAccessorNamingStrategy.Provider().withFirstCharAcceptance(false, false))
                .enable(SerializationFeature.WRITE_ENUMS_USING_TO_STRING)
                .disable(
                        SerializationFeature.FAIL_ON_EMPTY_BEANS,
                        SerializationFeature.WRITE_DATES_AS_TIMESTAMPS,
                        SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                .enable(
                        DeserializationFeature.READ_ENUMS_USING_TO_STRING,
                        DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                        DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8);
        Stream.of(MapperFeature.values())
                .filter(since220 -> since220.name().equals("FIX_FIELD_NAME_UPPER_CASE_PREFIX"))
                .forEach(builder::enable);
        BUILT_INTO_3.forEach(name -> module(name).ifPresent(builder::addModule));
        return builder.addModule(valuesAsIn3());
    }

    private static Optional<com.fasterxml.jackson.databind.Module> module(String name) {
        try {
            return Optional.of(Class.forName(name)
                    .asSubclass(com.fasterxml.jackson.databind.Module.class)
                    .getConstructor()
                    .newInstance());
        } catch (ReflectiveOperationException absent) {
            return Optional.empty();
        }
    }

    /** Types whose format differs between the versions without a setting for it. */
    private static SimpleModule valuesAsIn3() {
        return new SimpleModule()
                .addSerializer(Locale.class, writtenAs(Locale::toLanguageTag))
                .addSerializer(
                        Date.class,
                        writtenAs(date -> new StdDateFormat().format(date).replace("+00:00", "Z")))
                .addSerializer(Year.class, writtenAs(Year::getValue))
                .addSerializer(Month.class, writtenAs(Month::getValue))
                .addDeserializer(Month.class, new JsonDeserializer<>() {
                    @Override
                    public Month deserialize(JsonParser in, DeserializationContext context) throws IOException {
                        return in.currentToken().isNumeric() ? Month.of(in.getIntValue()) : Month.valueOf(in.getText());
                    }
                });
    }

    private static <V> JsonSerializer<V> writtenAs(Function<V, Object> plain) {
        return new JsonSerializer<>() {
            @Override
            public void serialize(V value, JsonGenerator out, SerializerProvider provider) throws IOException {
                provider.defaultSerializeValue(plain.apply(value), out);
            }
        };
    }

    @Override
    public byte[] write(T object) {
        return write(mapper, object);
    }

    private byte[] write(JsonMapper by, Object object) {
        try {
            return by.writerFor(rawType).writeValueAsBytes(object);
        } catch (IOException unwritable) {
            throw new UncheckedIOException(unwritable.getMessage(), unwritable);
        }
    }

    @Override
    public T read(byte[] json) {
        try {
            return mapper.readValue(json, rawType);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable.getMessage(), unreadable);
        }
    }

    @Override
    public Optional<String> unorderedPartOf(Object key) {
        List<Class<?>> parts = new ArrayList<>();
        BeanSerializerModifier noting = new BeanSerializerModifier() {
            @Override
            public JsonSerializer<?> modifyCollectionSerializer(
                    SerializationConfig config,
                    CollectionType part,
                    BeanDescription bean,
                    JsonSerializer<?> serializer) {
                parts.add(part.getRawClass());
                return serializer;
            }

            @Override
            public JsonSerializer<?> modifyMapSerializer(
                    SerializationConfig config, MapType part, BeanDescription bean, JsonSerializer<?> serializer) {
                parts.add(part.getRawClass());
                return serializer;
            }
        };
        write(
                builder(rawType)
                        .addModule(new SimpleModule().setSerializerModifier(noting))
                        .build(),
                key);
        return parts.stream()
                .filter(JsonFormat::isUnordered)
                .map(Class::getSimpleName)
                .findFirst();
    }

    @Override
    public String toString() {
        return "json(" + rawType.getName() + ")";
    }
}
