package io.fluxgossip.codec;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.std.StdDelegatingSerializer;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.StdConverter;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Makes Jackson 2 write equal sets and maps alike, in the order of {@link SortedJson}. */
final class Jackson2Sorting extends BeanSerializerModifier {

    private static final long serialVersionUID = 1;

    private final transient JsonMapper mapper;

    private Jackson2Sorting(JsonMapper.Builder builder) {
        mapper = builder.enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                .addModule(new SimpleModule().setSerializerModifier(this))
                .build();
    }

    static JsonMapper mapper(JsonMapper.Builder builder) {
        return new Jackson2Sorting(builder).mapper;
    }

    @Override
    public JsonSerializer<?> modifyCollectionSerializer(
            SerializationConfig config, CollectionType type, BeanDescription bean, JsonSerializer<?> serializer) {
        return type.isTypeOrSubTypeOf(Set.class)
                ? new StdDelegatingSerializer(new AsSortedList(type.getContentType()))
                : serializer;
    }

    private final class AsSortedList extends StdConverter<Set<?>, List<?>> {
        private final JavaType elements;

        AsSortedList(JavaType elements) {
            this.elements = elements;
        }

        @Override
        public List<?> convert(Set<?> set) {
            return set.stream().sorted(Comparator.comparing(this::textOf)).toList();
        }

        private String textOf(Object element) {
            try {
                return mapper.writeValueAsString(element);
            } catch (JsonProcessingException unwritable) {
                throw new UncheckedIOException(unwritable);
            }
        }

        @Override
        public JavaType getOutputType(TypeFactory types) {
            return types.constructCollectionType(List.class, elements);
        }
    }
}
