package io.fluxgossip.codec;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A value for each class that keeps no application in memory after it has ended. The value is stored with the class,
 * unless that outlives this library, as {@code Map} does: it would then keep the loader of the library.
 */
final class PerClass<V> {

    private final Function<Class<?>, V> factory;
    private final Map<Class<?>, V> ofOlderClasses = new ConcurrentHashMap<>();

    private final ClassValue<V> ofOtherClasses = new ClassValue<>() {
        @Override
        protected V computeValue(Class<?> type) {
            return factory.apply(type);
        }
    };

    PerClass(Function<Class<?>, V> factory) {
        this.factory = factory;
    }

    V get(Class<?> type) {
        V known = ofOlderClasses.get(type);
        if (known != null) {
            return known;
        }
        return isKeptByThisLibrary(type.getClassLoader())
                ? ofOlderClasses.computeIfAbsent(type, factory)
                : ofOtherClasses.get(type);
    }

    /** Whether a loader is that of this library, or one of its parents. */
    private static boolean isKeptByThisLibrary(@Nullable ClassLoader loader) {
        for (ClassLoader own = PerClass.class.getClassLoader(); own != null; own = own.getParent()) {
            if (own.equals(loader)) {
                return true;
            }
        }
        return loader == null;
    }
}
