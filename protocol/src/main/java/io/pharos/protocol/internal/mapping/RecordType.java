package io.pharos.protocol.internal.mapping;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The components and the canonical constructor of a record class. Thread-safe. */
record RecordType(List<Component> components, Constructor<?> constructor) {
    private static final ClassValue<RecordType> CACHE = new ClassValue<>() {
        @Override
        protected RecordType computeValue(Class<?> type) {
            return inspect(type);
        }
    };

    /** Supplies the annotation of components that have none. */
    record Defaults(@Field int component) {
        static final Field FIELD = Defaults.class.getRecordComponents()[0].getAnnotation(Field.class);
    }

    /** A component with its name on the wire. Each call of an annotation goes through a proxy, so its frequent values are copied. */
    record Component(
            String name,
            Class<?> type,
            Type genericType,
            boolean nullable,
            Field field,
            boolean inline,
            int maxLength,
            Method accessor) {
        /** Returns the value to write, or null to leave the component out. */
        @Nullable
        Object valueIn(Object record) {
            try {
                Object value = accessor.invoke(record);
                boolean empty = "".equals(value)
                        || Boolean.FALSE.equals(value)
                        || (value instanceof Collection<?> values && values.isEmpty())
                        || (value instanceof Map<?, ?> map && map.isEmpty());
                return empty && field.omitEmpty() ? null : value;
            } catch (ReflectiveOperationException failure) {
                throw unchecked(failure);
            }
        }
    }

    static RecordType of(Class<?> type) {
        return CACHE.get(type);
    }

    private static RecordType inspect(Class<?> type) {
        if (!type.isRecord()) {
            throw new IllegalStateException(type.getName() + " has no wire form; write its codec by hand");
        }
        List<Component> components = new ArrayList<>();
        List<Class<?>> parameters = new ArrayList<>();
        for (RecordComponent declared : type.getRecordComponents()) {
            Field field = Objects.requireNonNullElse(declared.getAnnotation(Field.class), Defaults.FIELD);
            declared.getAccessor().setAccessible(true);
            parameters.add(declared.getType());
            components.add(new Component(
                    field.value().isEmpty() ? declared.getName() : field.value(),
                    declared.getType(),
                    declared.getGenericType(),
                    declared.getAnnotatedType().isAnnotationPresent(Nullable.class),
                    field,
                    field.inline(),
                    field.maxLength(),
                    declared.getAccessor()));
        }
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(parameters.toArray(new Class<?>[0]));
            constructor.setAccessible(true);
            return new RecordType(List.copyOf(components), constructor);
        } catch (NoSuchMethodException impossible) {
            throw unchecked(impossible);
        }
    }

    /** Calls the constructor, and passes on what it throws. */
    Object create(List<@Nullable Object> values) {
        try {
            return constructor.newInstance(values.toArray());
        } catch (ReflectiveOperationException failure) {
            throw unchecked(failure);
        }
    }

    static RuntimeException unchecked(ReflectiveOperationException failure) {
        if (failure.getCause() instanceof Error error) {
            throw error;
        }
        return failure.getCause() instanceof RuntimeException thrown ? thrown : new IllegalStateException(failure);
    }
}
