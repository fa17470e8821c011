package io.fluxgossip.codec;

import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes and reads one type with one version of Jackson. */
public interface JsonFormat<T> {
    Class<?> rawType();

    byte[] write(T object);

    /** Writes an object, and reports the JSON pointer and the source of each object and array in the document. */
    byte[] write(T object, BiConsumer<String, @Nullable Object> sources);

    T read(byte[] json);

    /** Returns the format of the same mappers for a class within the type. */
    <P> JsonFormat<P> forPart(Class<P> type);

    /**
     * Returns each name that a class reads, writes or ignores by name, with the name of its property. These differ for
     * an alias.
     */
    Map<String, String> namesOf(Class<?> type);

    /** Returns the format that writes with Kotlin's module as it reads with it; this one if there is no such module. */
    JsonFormat<T> withKotlinModule();

    /** Returns the format that writes equal sets and maps alike. Keep the result, since it may be expensive. */
    JsonFormat<T> sorted();

    /** Returns the reader and writer of documents in the syntax of this format, such as JSON or CBOR. */
    JsonTree trees();

    /** Returns the names of the properties that are written for a class. */
    List<String> propertiesOf(Class<?> type);

    /** Returns the class that Jackson cannot create or find a subtype of, if that is why reading has failed. */
    Optional<Class<?>> unreadableClassOf(RuntimeException failure);

    /** Returns the path of properties at which Jackson has failed, without the keys of maps, which are content. */
    List<String> propertiesAt(Throwable failure);

    /** Returns the bytes that other versions of Jackson or of this library write for a key; they may equal ours. */
    List<byte[]> otherEncodingsOf(Object key);

    /** Returns whether Jackson 3 writes other bytes for a key than this format does. */
    default boolean differsFromJackson3(Object key) {
        return false;
    }

    /** Returns whether Jackson expects other JSON for a class than it writes, as for one with a single field. */
    static boolean lacksCreator(@Nullable Class<?> mismatched) {
        return mismatched != null && !SameContent.isOfJdk(mismatched) && !mismatched.isRecord() && !mismatched.isEnum();
    }

    /** Creates the module for Kotlin of the Jackson in this package; empty if the application does not have it. */
    static Optional<Object> kotlinModule(String jacksonPackage, Class<?> type) {
        try {
            Class<?> builder =
                    Class.forName(jacksonPackage + ".module.kotlin.KotlinModule$Builder", true, loaderFor(type));
            return Optional.of(
                    builder.getMethod("build").invoke(builder.getConstructor().newInstance()));
        } catch (ReflectiveOperationException | LinkageError absent) {
            return Optional.empty();
        }
    }

    /**
     * Returns the constructor whose parameters Jackson 3 writes first, while Jackson 2 writes all properties in
     * alphabetical order: the only public one with parameters of a class that also has one without.
     */
    static Optional<Constructor<?>> constructorThatOrders(Class<?> type) {
        List<Constructor<?>> withParameters = Stream.of(type.getConstructors())
                .filter(constructor -> constructor.getParameterCount() > 0)
                .toList();
        boolean hasDefault =
                Stream.of(type.getDeclaredConstructors()).anyMatch(constructor -> constructor.getParameterCount() == 0);
        boolean hasOwnOrder = type.isRecord() || type.isAnnotationPresent(JsonPropertyOrder.class);
        return withParameters.size() == 1 && hasDefault && !hasOwnOrder
                ? Optional.of(withParameters.getFirst())
                : Optional.empty();
    }

    /**
     * Returns the loader for classes that values name. It asks the loader of the declared type first: after a restart
     * within the JVM, shared threads still have the loader of the application's previous classes.
     */
    static ClassLoader loaderFor(Class<?> type) {
        return new ClassLoader(type.getClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                return Class.forName(name, false, Thread.currentThread().getContextClassLoader());
            }
        };
    }
}
