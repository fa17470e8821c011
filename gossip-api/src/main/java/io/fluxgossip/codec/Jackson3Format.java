package io.fluxgossip.codec;

import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;
import tools.jackson.databind.type.TypeFactory;

/** Writes and reads one type with Jackson 3. */
public record Jackson3Format<T>(ObjectMapper mapper, JavaType type) implements JsonFormat<T> {

    private static final ClassValue<JsonMapper> STANDARD =
            JsonFormat.perClass(type -> builder(type).build());
    private static final ClassValue<JsonMapper> SORTED = JsonFormat.perClass(type -> SortedJson.mapper(builder(type)));

    private static JsonMapper.Builder builder(Class<?> type) {
        return JsonMapper.builder()
                .typeFactory(TypeFactory.createDefaultInstance().withClassLoader(JsonFormat.loaderFor(type)));
    }

    static <T> JsonFormat<T> standard(Class<T> type) {
        return of(STANDARD.get(type), type);
    }

    static <T> JsonFormat<T> sorted(Class<T> type) {
        return of(SORTED.get(type), type);
    }

    public static <T> JsonFormat<T> of(ObjectMapper mapper, Type type) {
        return new Jackson3Format<>(mapper, mapper.constructType(type));
    }

    @Override
    public Class<?> rawType() {
        return type.getRawClass();
    }

    @Override
    public byte[] write(T object) {
        return mapper.writerFor(type).writeValueAsBytes(object);
    }

    @Override
    public T read(byte[] json) {
        return mapper.readValue(json, type);
    }

    @Override
    public Optional<String> unorderedPartOf(Object key) {
        List<Class<?>> parts = new ArrayList<>();
        ValueSerializerModifier noting = new ValueSerializerModifier() {
            @Override
            public ValueSerializer<?> modifyCollectionSerializer(
                    SerializationConfig config,
                    CollectionType part,
                    BeanDescription.Supplier bean,
                    ValueSerializer<?> serializer) {
                parts.add(part.getRawClass());
                return serializer;
            }

            @Override
            public ValueSerializer<?> modifyMapSerializer(
                    SerializationConfig config,
                    MapType part,
                    BeanDescription.Supplier bean,
                    ValueSerializer<?> serializer) {
                parts.add(part.getRawClass());
                return serializer;
            }
        };
        mapper.rebuild()
                .addModule(new SimpleModule().setSerializerModifier(noting))
                .build()
                .writeValueAsBytes(key);
        return parts.stream()
                .filter(JsonFormat::isUnordered)
                .map(Class::getSimpleName)
                .findFirst();
    }

    @Override
    public String toString() {
        String name = type.toCanonical();
        if (mapper == STANDARD.get(rawType())) {
            return "json(" + name + ")";
        }
        return mapper == SORTED.get(rawType())
                ? "strictJson(" + name + ")"
                : "json(" + name + ", by mapper " + Integer.toHexString(mapper.hashCode()) + ")";
    }
}
