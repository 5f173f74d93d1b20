package io.pharos.protocol.internal.mapping;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.RecordType.Component;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Maps the strings, whole numbers and booleans of a record to header fields, in the order of their declaration. Strings
 * and numbers are mandatory unless they are nullable or have a {@link Field#orElse default}. An absent boolean is false.
 * A {@link ByteBuffer} component is the body.
 */
public final class HeaderMapper {
    static final ClassValue<RequestSpec<?>> SPECS = new ClassValue<>() {
        @Override
        protected RequestSpec<?> computeValue(Class<?> type) {
            try {
                return (RequestSpec<?>) type.getField("SPEC").get(null);
            } catch (ReflectiveOperationException missing) {
                throw new IllegalStateException(type.getName() + " needs a public constant SPEC", missing);
            }
        }
    };

    private HeaderMapper() {}

    public static <Q extends Request> RequestSpec<Q> spec(int code, String name, Class<Q> type) {
        return new RequestSpec<>(code, name, command -> decode(name, command.ext(), command.body(), type));
    }

    public static ExtFields encode(Object record) {
        ExtFields.Builder fields = ExtFields.builder();
        for (Component component : RecordType.of(record.getClass()).components()) {
            if (component.type() != ByteBuffer.class) {
                fields.put(component.name(), component.valueIn(record));
            }
        }
        return fields.build();
    }

    /** Decodes the header of a response. {@code what} names it in an error. */
    public static <T> T decode(String what, ExtFields ext, Class<T> type) {
        return decode(what, ext, Command.NO_BODY, type);
    }

    private static <T> T decode(String what, ExtFields ext, ByteBuffer body, Class<T> type) {
        FieldReader fields = new FieldReader(what, ext);
        RecordType record = RecordType.of(type);
        List<@Nullable Object> values = new ArrayList<>();
        for (Component component : record.components()) {
            values.add(component.type() == ByteBuffer.class ? body : read(fields, component));
        }
        return type.cast(record.create(values));
    }

    private static @Nullable Object read(FieldReader fields, Component component) {
        String[] orElse = component.field().orElse();
        Object value = read(fields, component, component.nullable() || orElse.length > 0);
        return value == null && orElse.length > 0
                ? read(new FieldReader("default", ExtFields.of(component.name(), orElse[0])), component, true)
                : value;
    }

    private static @Nullable Object read(FieldReader fields, Component component, boolean optional) {
        String name = component.name();
        Field field = component.field();
        Class<?> type = component.type();
        if (type == String.class && optional) {
            return fields.optionalText(name, field.maxLength());
        } else if (type == String.class) {
            return field.mayBeBlank() ? fields.presentText(name) : fields.text(name);
        } else if (type == boolean.class || type == Boolean.class) {
            return optional ? fields.optionalFlag(name) : (Boolean) fields.flag(name);
        } else if (type == long.class || type == Long.class) {
            return number(fields, name, field.min(), field.max(), optional);
        } else if (type == int.class || type == Integer.class) {
            long min = Math.max(field.min(), Integer.MIN_VALUE);
            Long number = number(fields, name, min, Math.min(field.max(), Integer.MAX_VALUE), optional);
            return number == null ? null : (Integer) number.intValue();
        }
        throw new IllegalStateException(component.accessor() + " cannot be a header field; write the codec by hand");
    }

    private static @Nullable Long number(FieldReader fields, String name, long min, long max, boolean optional) {
        return optional ? fields.optionalNumber(name, min, max) : (Long) fields.number(name, min, max);
    }
}
