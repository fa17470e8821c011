package io.fluxgossip.codec;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.AbstractSet;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.jdk.CollectionSerializer;
import tools.jackson.databind.ser.jdk.MapSerializer;
import tools.jackson.databind.ser.std.StdContainerSerializer;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;

/**
 * Makes Jackson write equal sets and maps alike. The order is part of stored keys, so it must not change: elements are
 * sorted by their JSON, comparable keys by their natural order, and other keys by their text.
 *
 * <p>Jackson's converting serializers cannot replace these two: they lose the type names that a property asks for, and
 * write other bytes for empty sets and default types.
 */
final class SortedJson extends ValueSerializerModifier {

    private static final long serialVersionUID = 1;

    private final transient ObjectMapper mapper;

    private SortedJson(MapperBuilder<?, ?> builder) {
        mapper = builder.enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                .addModule(new SimpleModule().setSerializerModifier(this))
                .build();
    }

    /** Returns a mapper that writes the same bytes for equal objects. */
    static ObjectMapper mapper(MapperBuilder<?, ?> builder) {
        return new SortedJson(builder).mapper;
    }

    @Override
    public ValueSerializer<?> modifyCollectionSerializer(
            SerializationConfig config,
            CollectionType type,
            BeanDescription.Supplier bean,
            ValueSerializer<?> serializer) {
        return type.isTypeOrSubTypeOf(Set.class) ? new Elements(type.getContentType(), null, null) : serializer;
    }

    @Override
    public ValueSerializer<?> modifyMapSerializer(
            SerializationConfig config, MapType type, BeanDescription.Supplier bean, ValueSerializer<?> serializer) {
        return serializer instanceof MapSerializer standard
                        && !type.getKeyType().isTypeOrSubTypeOf(Comparable.class)
                ? new Entries(standard)
                : serializer;
    }

    private String textOf(ObjectWriter writer, @Nullable Object value) {
        return mapper.tokenStreamFactory().canHandleBinaryNatively()
                ? HexFormat.of().formatHex(writer.writeValueAsBytes(value))
                : writer.writeValueAsString(value);
    }

    /** Stays a set for {@link JsonTree}, and hashes no element, whose {@code hashCode} may be cyclic. */
    private static final class InOrder<E extends @Nullable Object> extends AbstractSet<E> {
        private final List<E> elements;

        InOrder(List<E> elements) {
            this.elements = elements;
        }

        @Override
        public Iterator<E> iterator() {
            return elements.iterator();
        }

        @Override
        public int size() {
            return elements.size();
        }
    }

    /** Writes a set, with the type of each element where the declared type asks for that. */
    private final class Elements extends StdContainerSerializer<Set<?>> {
        private final JavaType declared;

        /** Writes type names by an annotation of the property; null if it has none. */
        private final @Nullable TypeSerializer ofProperty;

        Elements(JavaType declared, @Nullable TypeSerializer ofProperty, @Nullable BeanProperty property) {
            super(Set.class, property);
            this.declared = declared;
            this.ofProperty = ofProperty;
        }

        @Override
        public void serialize(Set<?> elements, JsonGenerator out, SerializationContext context) {
            TypeSerializer names = ofProperty != null ? ofProperty : context.findTypeSerializer(declared);
            if (names != null && areAllOfDefaultType(elements, context)) {
                names = null;
            }
            Comparator<Object> order = Comparator.comparing(element -> textOf(mapper.writer(), element))
                    .thenComparing(element -> textOf(mapper.writerFor(declared), element))
                    .thenComparing(
                            element -> element == null ? "" : element.getClass().getName());
            Set<?> sorted = new InOrder<>(elements.stream().sorted(order).toList());
            ((CollectionSerializer)
                            new CollectionSerializer(declared, false, names, null).createContextual(context, _property))
                    .serialize(sorted, out, context);
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext context, BeanProperty property) {
            return new Elements(declared, ofProperty, property);
        }

        /** Such sets are readable without type names, and stored keys have none. */
        private boolean areAllOfDefaultType(Set<?> elements, SerializationContext context) {
            JsonTypeInfo info = context.introspectClassAnnotations(declared).getAnnotation(JsonTypeInfo.class);
            return info != null
                    && elements.stream()
                            .allMatch(element -> element == null || element.getClass() == info.defaultImpl());
        }

        /** An empty set is always written, whatever {@code @JsonInclude} says: stored keys contain it. */
        @Override
        public boolean isEmpty(SerializationContext context, Set<?> elements) {
            return false;
        }

        @Override
        public JavaType getContentType() {
            return declared;
        }

        @Override
        public @Nullable ValueSerializer<?> getContentSerializer() {
            return null;
        }

        @Override
        public boolean hasSingleElement(Set<?> elements) {
            return elements.size() == 1;
        }

        @Override
        protected StdContainerSerializer<?> _withValueTypeSerializer(TypeSerializer names) {
            return new Elements(declared, names, _property);
        }
    }

    /** Sorts a map whose keys Jackson cannot compare, and leaves the rest to Jackson. */
    private final class Entries extends StdContainerSerializer<Map<?, ?>> {
        private final MapSerializer standard;

        Entries(MapSerializer standard) {
            super(Map.class);
            this.standard = standard;
        }

        private Map<?, ?> sorted(Map<?, ?> map) {
            if (map.size() < 2
                    || map instanceof SortedMap
                    || map.keySet().stream().allMatch(Comparable.class::isInstance)) {
                return map;
            }
            Map<Object, Object> sorted = new LinkedHashMap<>();
            map.entrySet().stream()
                    .sorted(Comparator.comparing(entry -> textOf(mapper.writer(), Map.of(entry.getKey(), 0))))
                    .forEach(entry -> sorted.put(entry.getKey(), entry.getValue()));
            return sorted;
        }

        @Override
        public void serialize(Map<?, ?> map, JsonGenerator out, SerializationContext context) {
            standard.serialize(sorted(map), out, context);
        }

        @Override
        public void serializeWithType(
                Map<?, ?> map, JsonGenerator out, SerializationContext context, TypeSerializer names) {
            standard.serializeWithType(sorted(map), out, context, names);
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext context, BeanProperty property) {
            return new Entries((MapSerializer) standard.createContextual(context, property));
        }

        @Override
        public boolean isEmpty(SerializationContext context, Map<?, ?> map) {
            return standard.isEmpty(context, map);
        }

        @Override
        public JavaType getContentType() {
            return standard.getContentType();
        }

        @Override
        public ValueSerializer<?> getContentSerializer() {
            return standard.getContentSerializer();
        }

        @Override
        public boolean hasSingleElement(Map<?, ?> map) {
            return map.size() == 1;
        }

        @Override
        protected StdContainerSerializer<?> _withValueTypeSerializer(TypeSerializer names) {
            return new Entries((MapSerializer) standard.withValueTypeSerializer(names));
        }
    }
}
