package io.fluxgossip.benchmarks.jvm;

import java.io.PrintStream;
import java.lang.ref.Reference;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.security.Provider;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.openjdk.jol.vm.VM;
import org.openjdk.jol.vm.VirtualMachine;

/**
 * Measures the heap that one node of a simulated cluster retains, by following all references from it. The search ends
 * at the virtual network and clock, at the objects of the measuring code, and at those of the JVM. Unlike {@link Heap},
 * it is exact, and counts a value for each node that shares it.
 */
public final class RetainedHeap {

    private static final List<String> FOREIGN_PACKAGES =
            List.of("io.fluxgossip.testing.", "io.fluxgossip.benchmarks.", "org.slf4j.", "ch.qos.", "reactor.util.Log");

    private static final List<Class<?>> FOREIGN_TYPES =
            List.of(Class.class, ClassLoader.class, Module.class, Thread.class, Reference.class, Provider.class);

    private static final ClassValue<Boolean> IS_FOREIGN = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return FOREIGN_PACKAGES.stream().anyMatch(type.getName()::startsWith)
                    || FOREIGN_TYPES.stream().anyMatch(foreign -> foreign.isAssignableFrom(type));
        }
    };

    private static final ClassValue<List<Field>> REFERENCES = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                    .flatMap(declaring -> Arrays.stream(declaring.getDeclaredFields()))
                    .filter(field -> !Modifier.isStatic(field.getModifiers())
                            && !field.getType().isPrimitive())
                    .toList();
        }
    };

    private static final VirtualMachine JVM = openJvm();

    private RetainedHeap() {}

    private static VirtualMachine openJvm() {
        // Without the first property, the fields of records and lambdas cannot be read.
        System.setProperty("jol.magicFieldOffset", "true");
        System.setProperty("jol.skipHotspotSAAttach", "true");
        // The library prints its warnings where the commands print their results.
        PrintStream results = System.out;
        System.setOut(System.err);
        try {
            return VM.current();
        } finally {
            System.setOut(results);
        }
    }

    /** Returns the bytes of all objects that this one retains. */
    public static long bytesOf(Object root) {
        return bytesByClass(root).values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the retained bytes for each class, which shows what has grown. */
    public static Map<Class<?>, Long> bytesByClass(Object root) {
        Map<Class<?>, Long> bytes = new HashMap<>();
        forEach(root, object -> bytes.merge(object.getClass(), JVM.sizeOf(object), Long::sum));
        return bytes;
    }

    /** Passes each retained object to the visitor, once. */
    public static void forEach(Object root, Consumer<Object> visitor) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Object> open = new ArrayDeque<>(List.of(root));
        while (!open.isEmpty()) {
            Object object = open.pop();
            if (!IS_FOREIGN.get(object.getClass()) && seen.add(object)) {
                visitor.accept(object);
                referencesOf(object).filter(Objects::nonNull).forEach(open::push);
            }
        }
    }

    private static Stream<Object> referencesOf(Object object) {
        return object instanceof Object[] array
                ? Arrays.stream(array)
                : REFERENCES.get(object.getClass()).stream()
                        .map(field -> JVM.getObject(object, JVM.fieldOffset(field)));
    }
}
