package io.pharos.protocol.internal.mapping;

import io.pharos.protocol.frame.ExtFields;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Generates values of records from a seed. */
final class SampleValues {
    private static final List<String> TEXTS = List.of("", " ", "orders", "%RETRY%g", "a\"b\\c", "订单", "😀", "{x}:1,");

    /** Every fourth seed gives values that most records accept: simple names, small numbers, and nothing absent. */
    final boolean plain;

    private final SplittableRandom random;

    SampleValues(int seed) {
        plain = seed % 4 == 0;
        random = new SplittableRandom(seed);
    }

    Object[] arguments(Method method) throws ReflectiveOperationException {
        List<Object> arguments = new ArrayList<>();
        for (Type type : method.getGenericParameterTypes()) {
            arguments.add(next(type, ""));
        }
        return arguments.toArray();
    }

    Object next(Type type, String name) throws ReflectiveOperationException {
        if (type instanceof ParameterizedType generic) {
            return container(generic);
        }
        Class<?> simple = (Class<?>) type;
        long number = plain ? 1 + below(90) : random.nextLong() >> below(64);
        return switch (simple.getSimpleName()) {
            case "String" -> plain ? plainText(name, number) : TEXTS.get(below(TEXTS.size()));
            case "long", "Long" -> number;
            case "int", "Integer" -> (int) number;
            case "double" -> below(1_000) / 8.0;
            case "boolean", "Boolean" -> below(2) == 0;
            case "ByteBuffer" -> StandardCharsets.UTF_8.encode("body" + number);
            case "ExtFields" -> ExtFields.of("field", "v" + number);
            default ->
                simple.isEnum() ? simple.getEnumConstants()[below(simple.getEnumConstants().length)] : record(simple);
        };
    }

    private static String plainText(String name, long number) {
        return switch (name) {
            case "address" -> "host:" + number;
            case "node" -> "0123456789abcdef";
            default -> Long.toString(100 + number);
        };
    }

    private Object container(ParameterizedType type) throws ReflectiveOperationException {
        Type[] arguments = type.getActualTypeArguments();
        Map<Object, Object> map = new TreeMap<>();
        Collection<Object> elements =
                Set.class.isAssignableFrom((Class<?>) type.getRawType()) ? new TreeSet<>() : new ArrayList<>();
        for (int left = plain ? 1 : below(4); left > 0; left--) {
            if (arguments.length == 2) {
                map.put(next(arguments[0], ""), next(arguments[1], ""));
            } else {
                elements.add(next(arguments[0], ""));
            }
        }
        return arguments.length == 2 ? map : elements;
    }

    private Object record(Class<?> type) throws ReflectiveOperationException {
        if (!type.isRecord()) {
            throw new InstantiationException(type.getName());
        }
        List<@Nullable Object> values = new ArrayList<>();
        List<Class<?>> types = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            boolean absent =
                    !plain && component.getAnnotatedType().isAnnotationPresent(Nullable.class) && below(2) == 0;
            values.add(absent ? null : next(component.getGenericType(), component.getName()));
            types.add(component.getType());
        }
        return type.getConstructor(types.toArray(Class<?>[]::new)).newInstance(values.toArray());
    }

    private int below(int bound) {
        return Math.floorMod(random.nextLong(), bound);
    }
}
