package io.fluxgossip.codec;

import java.io.ByteArrayOutputStream;
import java.lang.reflect.Type;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.cfg.SerializerFactoryConfig;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.InvalidTypeIdException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.ClassIntrospector;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.BeanSerializerFactory;
import tools.jackson.databind.ser.SerializerFactory;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.type.TypeFactory;

/**
 * Writes and reads one type with Jackson 3.
 *
 * @param reader the mapper, or a copy with Kotlin's module, whose presence must not change the bytes of keys
 */
@SuppressWarnings("ReferenceEquality") // a mapper is recognized by its identity
public record Jackson3Format<T>(ObjectMapper mapper, ObjectMapper reader, JavaType type) implements JsonFormat<T> {

    private static final PerClass<JsonMapper> STANDARD =
            new PerClass<>(type -> builder(type).build());
    private static final PerClass<ObjectMapper> SORTED = new PerClass<>(type -> SortedJson.mapper(builder(type)));

    private static final PerClass<JsonMapper> READERS = new PerClass<>(type -> JsonFormat.kotlinModule(
                    "tools.jackson", type)
            .map(kotlin -> builder(type).addModule((JacksonModule) kotlin).build())
            .orElse(STANDARD.get(type)));

    /** The mappers that write keys as Jackson 2 does from 2.20 on, and before that. */
    private static final PerClass<List<JsonMapper>> AS_IN_2 = new PerClass<>(type -> Stream.of(true, false)
            .map(namesLikeFields -> builder(type)
                    .configure(MapperFeature.FIX_FIELD_NAME_UPPER_CASE_PREFIX, namesLikeFields)
                    .addModule(new SimpleModule().setSerializerModifier(new OrderAsIn2()))
                    .build())
            .toList());

    private static final class Annotations extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1;

        @Override
        public @Nullable Object findNamingStrategy(MapperConfig<?> config, AnnotatedClass annotated) {
            Object own = super.findNamingStrategy(config, annotated);
            return own != null
                    ? own
                    : NamingOfJackson2.of(annotated.getRawType()).orElse(null);
        }

        @Override
        public @Nullable List<PropertyName> findPropertyAliases(MapperConfig<?> config, Annotated annotated) {
            List<PropertyName> declared = super.findPropertyAliases(config, annotated);
            if (declared != null || !(annotated instanceof AnnotatedMember member) || member.getMember() == null) {
                return declared;
            }
            return PropertyAliases.of(
                            member.getMember(),
                            member instanceof AnnotatedParameter parameter ? parameter.getIndex() : -1)
                    .stream()
                    .map(PropertyName::construct)
                    .toList();
        }
    }

    private static final class OrderAsIn2 extends ValueSerializerModifier {
        private static final long serialVersionUID = 1;

        @Override
        public List<BeanPropertyWriter> orderProperties(
                SerializationConfig config, BeanDescription.Supplier bean, List<BeanPropertyWriter> properties) {
            JsonFormat.constructorThatOrders(bean.getBeanClass())
                    .ifPresent(constructor -> properties.sort(Comparator.comparing(BeanPropertyWriter::getName)));
            return properties;
        }
    }

    /** Writes {@code en_US}, as stored keys have it. Jackson 3.3 would write {@code en-US}. */
    private static final class LocaleKeys extends ValueSerializer<Locale> {

        @Override
        public void serialize(Locale key, JsonGenerator out, SerializationContext context) {
            out.writeName(key.toString());
        }
    }

    /** Writes a class whose type property is also one of its own, as stored values do. Jackson 3.3 would refuse it. */
    private static final class TypeProperties extends BeanSerializerFactory {
        private static final long serialVersionUID = 1;

        TypeProperties(SerializerFactoryConfig config) {
            super(config);
        }

        @Override
        public SerializerFactory withConfig(SerializerFactoryConfig config) {
            return new TypeProperties(config);
        }

        @Override
        protected void _verifyNoTypeIdPropertyConflict(
                SerializationContext context, BeanDescription.Supplier bean, List<BeanPropertyWriter> properties) {}
    }

    private static JsonMapper.Builder builder(Class<?> type) {
        return JsonMapper.builder()
                .serializerFactory(new TypeProperties(new SerializerFactoryConfig()))
                .annotationIntrospector(new Annotations())
                .addModule(new SimpleModule().addKeySerializer(Locale.class, new LocaleKeys()))
                .typeFactory(TypeFactory.createDefaultInstance().withClassLoader(JsonFormat.loaderFor(type)));
    }

    static <T> JsonFormat<T> standard(Class<T> type) {
        return withReader(STANDARD.get(type), type);
    }

    static <T> JsonFormat<T> sorted(Class<T> type) {
        return withReader(SORTED.get(type), type);
    }

    private static <T> JsonFormat<T> withReader(ObjectMapper mapper, Class<T> type) {
        return new Jackson3Format<>(mapper, READERS.get(type), mapper.constructType(type));
    }

    public static <T> JsonFormat<T> of(ObjectMapper mapper, Type type) {
        return new Jackson3Format<>(mapper, mapper, mapper.constructType(type));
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
    public byte[] write(T object, BiConsumer<String, @Nullable Object> sources) {
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        try (JsonGenerator out = new JsonGeneratorDelegate(mapper.createGenerator(json), false) {
            // An unwrapped object would take the place of its owner.
            @Override
            public void assignCurrentValue(Object value) {
                if (currentValue() == null) {
                    super.assignCurrentValue(value);
                }
            }

            @Override
            public JsonGenerator writeEndObject() {
                sources.accept(streamWriteContext().getParent().pathAsPointer().toString(), currentValue());
                return super.writeEndObject();
            }

            @Override
            public JsonGenerator writeEndArray() {
                sources.accept(streamWriteContext().getParent().pathAsPointer().toString(), currentValue());
                return super.writeEndArray();
            }
        }) {
            mapper.writerFor(type).writeValue(out, object);
        }
        return json.toByteArray();
    }

    @Override
    public T read(byte[] json) {
        return reader.readValue(json, type);
    }

    @Override
    public <P> JsonFormat<P> forPart(Class<P> part) {
        return new Jackson3Format<>(mapper, reader, mapper.constructType(part));
    }

    @Override
    public Map<String, String> namesOf(Class<?> bean) {
        DeserializationConfig config = reader.deserializationConfig();
        ClassIntrospector introspector = config.classIntrospectorInstance();
        JavaType beanType = reader.constructType(bean);
        AnnotatedClass annotated = introspector.introspectClassAnnotations(beanType);
        BeanDescription description = introspector.introspectForDeserialization(beanType, annotated);
        Map<String, String> names = new HashMap<>();
        for (BeanPropertyDefinition property : description.findProperties()) {
            property.findAliases().forEach(alias -> names.put(alias.getSimpleName(), property.getName()));
            names.put(property.getName(), property.getName());
        }
        description.getIgnoredPropertyNames().forEach(name -> names.putIfAbsent(name, name));
        Optional.ofNullable(config.getDefaultPropertyIgnorals(bean, annotated))
                .ifPresent(ignored -> ignored.getIgnored().forEach(name -> names.putIfAbsent(name, name)));
        return names;
    }

    @Override
    public JsonFormat<T> withKotlinModule() {
        return mapper == reader ? this : new Jackson3Format<>(reader, reader, type);
    }

    @Override
    public List<byte[]> otherEncodingsOf(Object key) {
        return mapper == STANDARD.get(rawType())
                ? AS_IN_2.get(rawType()).stream()
                        .map(other -> other.writerFor(type).writeValueAsBytes(key))
                        .toList()
                : List.of();
    }

    @Override
    public JsonFormat<T> sorted() {
        ObjectMapper sorting =
                mapper == STANDARD.get(rawType()) ? SORTED.get(rawType()) : SortedJson.mapper(mapper.rebuild());
        return new Jackson3Format<>(sorting, reader, type);
    }

    @Override
    public JsonTree trees() {
        return new JsonTree(mapper.tokenStreamFactory());
    }

    @Override
    public List<String> propertiesOf(Class<?> bean) {
        ClassIntrospector introspector = mapper.serializationConfig().classIntrospectorInstance();
        JavaType beanType = mapper.constructType(bean);
        return introspector
                .introspectForSerialization(beanType, introspector.introspectClassAnnotations(beanType))
                .findProperties()
                .stream()
                .filter(BeanPropertyDefinition::couldSerialize)
                .map(BeanPropertyDefinition::getName)
                .toList();
    }

    @Override
    public List<String> propertiesAt(Throwable failure) {
        return failure instanceof JacksonException jackson
                ? jackson.getPath().stream()
                        .filter(step -> !(step.from() instanceof Map))
                        .map(JacksonException.Reference::getPropertyName)
                        .filter(Objects::nonNull)
                        .toList()
                : List.of();
    }

    @Override
    public Optional<Class<?>> unreadableClassOf(RuntimeException failure) {
        if (failure instanceof InvalidTypeIdException unknown && unknown.getTypeId() != null) {
            return Optional.ofNullable(unknown.getBaseType()).map(JavaType::getRawClass);
        }
        if (failure instanceof MismatchedInputException mismatch) {
            return Optional.<Class<?>>ofNullable(mismatch.getTargetType()).filter(JsonFormat::lacksCreator);
        }
        return failure instanceof InvalidDefinitionException invalid
                ? Optional.ofNullable(invalid.getType()).map(JavaType::getRawClass)
                : Optional.empty();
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
