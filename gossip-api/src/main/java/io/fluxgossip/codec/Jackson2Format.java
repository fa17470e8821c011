package io.fluxgossip.codec;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.introspect.DefaultAccessorNamingStrategy;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads one type with Jackson 2, set up like the defaults of Jackson 3. Only the reader has Kotlin's module,
 * whose presence must not change the bytes of keys.
 */
record Jackson2Format<T>(JsonMapper mapper, JsonMapper reader, Class<T> rawType) implements JsonFormat<T> {

    /** Modules whose work Jackson 3 does itself. They are used if the application has them. */
    private static final List<String> BUILT_INTO_3 = List.of(
            "com.fasterxml.jackson.datatype.jsr310.JavaTimeModule",
            "com.fasterxml.jackson.datatype.jdk8.Jdk8Module",
            "com.fasterxml.jackson.module.paramnames.ParameterNamesModule");

    private static final PerClass<JsonMapper> STANDARD =
            new PerClass<>(type -> builder(type).build());

    private static final PerClass<JsonMapper> READERS =
            new PerClass<>(type -> JsonFormat.kotlinModule("com.fasterxml.jackson", type)
                    .map(kotlin -> builder(type)
                            .addModule((com.fasterxml.jackson.databind.Module) kotlin)
                            .build())
                    .orElse(STANDARD.get(type)));

    private static final PerClass<JsonMapper> AS_IN_3 = new PerClass<>(type -> builder(type)
            .addModule(new SimpleModule().setSerializerModifier(new PropertiesAsIn3()))
            .build());

    private static final PerClass<JsonMapper> AS_IN_FIRST_RELEASE = new PerClass<>(
            type -> builder(type).addModule(Jackson2Values.asInFirstRelease()).build());

    static <T> JsonFormat<T> standard(Class<T> type) {
        return new Jackson2Format<>(STANDARD.get(type), READERS.get(type), type);
    }

    private static JsonMapper.Builder builder(Class<?> type) {
        JsonMapper.Builder builder = JsonMapper.builder()
                .annotationIntrospector(new Annotations())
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
        return builder.addModule(Jackson2Values.asIn3());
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

    /** Adds aliases, and the subtypes of sealed types, which Jackson 3 finds by itself. */
    private static final class Annotations extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1;

        @Override
        public @Nullable List<PropertyName> findPropertyAliases(Annotated annotated) {
            List<PropertyName> declared = super.findPropertyAliases(annotated);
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

        @Override
        public @Nullable List<NamedType> findSubtypes(Annotated annotated) {
            List<NamedType> declared = super.findSubtypes(annotated);
            boolean isSealed = annotated instanceof AnnotatedClass
                    && annotated.getRawType().isSealed();
            return declared == null && isSealed
                    ? Stream.of(annotated.getRawType().getPermittedSubclasses())
                            .map(NamedType::new)
                            .toList()
                    : declared;
        }
    }

    /** Names and orders the properties of beans as Jackson 3 does. */
    private static final class PropertiesAsIn3 extends BeanSerializerModifier {
        private static final long serialVersionUID = 1;

        @Override
        public List<BeanPropertyWriter> orderProperties(
                SerializationConfig config, BeanDescription bean, List<BeanPropertyWriter> properties) {
            List<BeanPropertyWriter> named = new ArrayList<>();
            properties.forEach(property -> named.add(namedLikeField(property, bean.getBeanClass())));
            if (!named.equals(properties)) {
                named.sort(Comparator.comparing(BeanPropertyWriter::getName));
            }
            List<String> first = JsonFormat.constructorThatOrders(bean.getBeanClass()).stream()
                    .flatMap(constructor -> Stream.of(constructor.getParameters()))
                    .map(Parameter::getName)
                    .toList();
            named.sort(Comparator.comparingInt(
                    property -> first.contains(property.getName()) ? first.indexOf(property.getName()) : first.size()));
            return named;
        }

        private static BeanPropertyWriter namedLikeField(BeanPropertyWriter property, Class<?> type) {
            String name = property.getName();
            String field = name.isEmpty() ? name : Character.toLowerCase(name.charAt(0)) + name.substring(1);
            boolean hasField = Stream.of(type.getDeclaredFields())
                    .anyMatch(declared -> declared.getName().equals(field));
            return hasField && property.getAnnotation(JsonProperty.class) == null
                    ? property.rename(new NameTransformer() {
                        @Override
                        public String transform(String any) {
                            return field;
                        }

                        @Override
                        public String reverse(String any) {
                            return name;
                        }
                    })
                    : property;
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a mapper is recognized by its identity
    public JsonFormat<T> withKotlinModule() {
        return mapper == reader ? this : new Jackson2Format<>(reader, reader, rawType);
    }

    @Override
    public List<byte[]> otherEncodingsOf(Object key) {
        return List.of(write(AS_IN_3.get(rawType), key), write(AS_IN_FIRST_RELEASE.get(rawType), key));
    }

    @Override
    public boolean differsFromJackson3(Object key) {
        return !Arrays.equals(write(mapper, key), write(AS_IN_3.get(rawType), key));
    }

    @Override
    public byte[] write(T object) {
        return write(mapper, object);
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
            public void writeEndObject() throws IOException {
                sources.accept(getOutputContext().getParent().pathAsPointer().toString(), currentValue());
                super.writeEndObject();
            }

            @Override
            public void writeEndArray() throws IOException {
                sources.accept(getOutputContext().getParent().pathAsPointer().toString(), currentValue());
                super.writeEndArray();
            }
        }) {
            mapper.writerFor(rawType).writeValue(out, object);
        } catch (IOException unwritable) {
            throw new UncheckedIOException(unwritable.getMessage(), unwritable);
        }
        return json.toByteArray();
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
            return reader.readValue(json, rawType);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable.getMessage(), unreadable);
        }
    }

    @Override
    public <P> JsonFormat<P> forPart(Class<P> part) {
        return new Jackson2Format<>(mapper, reader, part);
    }

    @Override
    public Map<String, String> namesOf(Class<?> bean) {
        DeserializationConfig config = reader.getDeserializationConfig();
        BeanDescription description = config.introspect(reader.constructType(bean));
        Map<String, String> names = new HashMap<>();
        for (BeanPropertyDefinition property : description.findProperties()) {
            Optional.ofNullable(property.getPrimaryMember())
                    .map(config.getAnnotationIntrospector()::findPropertyAliases)
                    .orElse(List.of())
                    .forEach(alias -> names.put(alias.getSimpleName(), property.getName()));
            names.put(property.getName(), property.getName());
        }
        description.getIgnoredPropertyNames().forEach(name -> names.putIfAbsent(name, name));
        Optional.ofNullable(config.getDefaultPropertyIgnorals(bean, description.getClassInfo()))
                .ifPresent(ignored -> ignored.getIgnored().forEach(name -> names.putIfAbsent(name, name)));
        return names;
    }

    @Override
    public JsonFormat<T> sorted() {
        return new Jackson2Format<>(Jackson2Sorting.mapper(builder(rawType)), reader, rawType);
    }

    @Override
    public JsonTree trees() {
        return JsonTree.JSON;
    }

    @Override
    public List<String> propertiesOf(Class<?> bean) {
        return mapper.getSerializationConfig().introspect(mapper.constructType(bean)).findProperties().stream()
                .filter(BeanPropertyDefinition::couldSerialize)
                .map(BeanPropertyDefinition::getName)
                .toList();
    }

    @Override
    public List<String> propertiesAt(Throwable failure) {
        return failure.getCause() instanceof JsonMappingException mapping
                ? mapping.getPath().stream()
                        .filter(step -> !(step.getFrom() instanceof Map))
                        .map(JsonMappingException.Reference::getFieldName)
                        .filter(Objects::nonNull)
                        .toList()
                : List.of();
    }

    @Override
    public Optional<Class<?>> unreadableClassOf(RuntimeException failure) {
        if (failure.getCause() instanceof InvalidTypeIdException unknown && unknown.getTypeId() != null) {
            return Optional.ofNullable(unknown.getBaseType()).map(JavaType::getRawClass);
        }
        if (failure.getCause() instanceof MismatchedInputException mismatch) {
            return Optional.<Class<?>>ofNullable(mismatch.getTargetType()).filter(JsonFormat::lacksCreator);
        }
        return failure.getCause() instanceof InvalidDefinitionException invalid
                ? Optional.ofNullable(invalid.getType()).map(JavaType::getRawClass)
                : Optional.empty();
    }

    @Override
    public String toString() {
        return "json(" + rawType.getName() + ")";
    }
}
