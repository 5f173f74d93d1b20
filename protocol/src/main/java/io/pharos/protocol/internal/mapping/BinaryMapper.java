package io.pharos.protocol.internal.mapping;

import io.pharos.protocol.internal.mapping.RecordType.Component;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes the components of a record with {@link DataOutput}, in their order and without names, so adding or moving one
 * changes the format. A list starts with its size, and an enum is its name. A nullable record must start with a string
 * that is never empty: null is written as empty strings and zeros.
 */
public final class BinaryMapper {
    private BinaryMapper() {}

    public static void write(Object record, DataOutput out) throws IOException {
        write(record, record.getClass(), out);
    }

    private static void write(@Nullable Object value, Class<?> type, DataOutput out) throws IOException {
        if (type == String.class) {
            out.writeUTF(value == null ? "" : (String) value);
        } else if (type == long.class || type == Long.class) {
            out.writeLong(value == null ? 0 : (long) value);
        } else if (value instanceof Integer number) {
            out.writeInt(number);
        } else if (value instanceof Boolean flag) {
            out.writeBoolean(flag);
        } else if (value instanceof Enum<?> constant) {
            out.writeUTF(constant.name());
        } else if (value instanceof List<?> elements) {
            out.writeInt(elements.size());
            for (Object element : elements) {
                write(element, out);
            }
        } else {
            for (Component component : RecordType.of(type).components()) {
                write(value == null ? null : component.valueIn(value), component.type(), out);
            }
        }
    }

    public static <T> T read(DataInput in, Class<T> type) throws IOException {
        return type.cast(Objects.requireNonNull(read(in, type, false)));
    }

    @SuppressWarnings("unchecked") // An enum's class is known only at run time.
    private static @Nullable Object read(DataInput in, Type type, boolean nullable) throws IOException {
        List<@Nullable Object> values = new ArrayList<>();
        if (type == String.class) {
            return in.readUTF();
        } else if (type == long.class || type == Long.class) {
            return in.readLong();
        } else if (type == int.class) {
            return in.readInt();
        } else if (type == boolean.class) {
            return in.readBoolean();
        } else if (type instanceof Class<?> named && named.isEnum()) {
            return Enum.valueOf(named.asSubclass(Enum.class), in.readUTF());
        } else if (type instanceof ParameterizedType list) {
            for (int left = in.readInt(); left > 0; left--) {
                values.add(read(in, list.getActualTypeArguments()[0], false));
            }
            return List.copyOf(values);
        }
        RecordType record = RecordType.of((Class<?>) type);
        for (Component component : record.components()) {
            values.add(read(in, component.genericType(), component.nullable()));
        }
        return nullable && "".equals(values.get(0)) ? null : record.create(values);
    }
}
