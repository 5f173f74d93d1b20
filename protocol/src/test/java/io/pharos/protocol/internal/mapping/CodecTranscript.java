package io.pharos.protocol.internal.mapping;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * What the public codecs of one record do with generated values: the bytes that they write, and the result of decoding
 * those bytes, intact and with one field at a time removed or replaced. It names no mapper, so it runs on any build.
 */
final class CodecTranscript {
    private static final List<String> FIELD_VALUES =
            List.of("", " ", "x", "TRUE", "-2", "-1", "0", " 7 ", "2147483648", "9223372036854775807", "x".repeat(513));
    private static final List<String> JSON_VALUES =
            List.of("null", "\"7\"", "\"x\"", "-1", "2147483648", "[]", "\"" + "x".repeat(513) + "\"");
    private static final Pattern MEMBER = Pattern.compile("\"\\w+\":");
    private static final Pattern SCALAR = Pattern.compile("(?<=\":)(\"[^\"]*\"|[\\w.-]+)");

    final List<String> written = new ArrayList<>();
    final List<String> read = new ArrayList<>();
    private final List<Method> methods;

    CodecTranscript(Class<?> type, int samples) {
        methods = Stream.of(type.getMethods())
                .filter(method ->
                        method.getDeclaringClass() == type || method.getName().equals("toExt"))
                .sorted(Comparator.comparing(Method::toString))
                .toList();
        for (int seed = 0; seed < samples; seed++) {
            try {
                sample(type, new SampleValues(seed));
            } catch (ReflectiveOperationException rejected) {
                written.add("rejected by the record");
            }
        }
    }

    private void sample(Class<?> type, SampleValues values) throws ReflectiveOperationException {
        Object value = values.next(type, "");
        if (value instanceof Request request) {
            RequestSpec<?> spec = request.spec();
            written.add(spec.code() + " " + spec.name() + " " + request.toExt() + " " + show(request.body()));
            for (ExtFields ext : variants(request.toExt())) {
                decode(ext, () -> spec.decode(Command.request(spec.code(), 0, ext, request.body())));
            }
            for (ByteBuffer body : variants(request.body(), values.plain)) {
                decode(body, () -> spec.decode(Command.request(spec.code(), 0, request.toExt(), body)));
            }
        }
        for (Method method : methods) {
            if (method.getReturnType() == byte[].class) {
                ByteBuffer body = ByteBuffer.wrap((byte[]) method.invoke(value, values.arguments(method)));
                decodeAll(variants(body, values.plain));
            } else if (method.getName().equals("toExt") && !(value instanceof Request)) {
                decodeAll(variants((ExtFields) method.invoke(value, values.arguments(method))));
            }
        }
    }

    /** The first of the inputs is intact. */
    private void decodeAll(List<?> inputs) {
        written.add(show(inputs.get(0)));
        for (Method method : methods) {
            if (Modifier.isStatic(method.getModifiers())
                    && method.getParameterCount() == 1
                    && method.getParameterTypes()[0].isInstance(inputs.get(0))) {
                inputs.forEach(input -> decode(input, () -> method.invoke(null, input)));
            }
        }
    }

    private void decode(Object input, Callable<?> decoder) {
        String result;
        try {
            result = show(decoder.call());
        } catch (Exception thrown) {
            Throwable cause = thrown instanceof InvocationTargetException ? thrown.getCause() : thrown;
            // The words of Jackson and the JDK change with their versions.
            result = cause instanceof RequestFailed refusal
                    ? "refused " + refusal.code() + " "
                            + refusal.remark().replaceAll("(?s)(cannot be read|is malformed).*", "$1")
                    : "failed " + cause;
        }
        read.add(show(input) + " -> " + result);
    }

    private static List<ExtFields> variants(ExtFields intact) {
        List<ExtFields> all = new ArrayList<>(List.of(intact));
        intact.forEach((name, unused) -> {
            all.add(replace(intact, name, null));
            FIELD_VALUES.forEach(value -> all.add(replace(intact, name, value)));
        });
        return all;
    }

    private static ExtFields replace(ExtFields fields, String replaced, @Nullable String replacement) {
        ExtFields.Builder copy = ExtFields.builder();
        fields.forEach((name, value) -> copy.put(name, name.equals(replaced) ? replacement : value));
        return copy.build();
    }

    private static List<ByteBuffer> variants(ByteBuffer intact, boolean eachMember) {
        String text = show(intact);
        List<String> all = new ArrayList<>(List.of(text, text.substring(0, text.length() / 2)));
        if (eachMember) {
            all.addAll(List.of("", "null", "{}", "[]", text + "{}"));
            MEMBER.matcher(text).results().forEach(name -> {
                all.add(replace(text, name, "\"unknown\":"));
                all.add(replace(text, name, name.group() + "null,\"unknown\":"));
            });
            SCALAR.matcher(text)
                    .results()
                    .forEach(old -> JSON_VALUES.forEach(value -> all.add(replace(text, old, value))));
        }
        return all.stream().map(StandardCharsets.ISO_8859_1::encode).toList();
    }

    private static String replace(String text, MatchResult part, String replacement) {
        return text.substring(0, part.start()) + replacement + text.substring(part.end());
    }

    /** Unlike {@code toString}, it shows the content of buffers, and does not depend on the order of a hash table. */
    private static String show(@Nullable Object value) {
        return switch (value) {
            case ByteBuffer bytes ->
                StandardCharsets.ISO_8859_1.decode(bytes.duplicate()).toString();
            case Map<?, ?> map ->
                show(map.entrySet().stream()
                        .map(entry -> show(entry.getKey()) + "=" + show(entry.getValue()))
                        .sorted()
                        .toList());
            case Collection<?> all -> {
                Stream<String> shown = all.stream().map(CodecTranscript::show);
                yield (all instanceof List ? shown : shown.sorted()).toList().toString();
            }
            case Record _ ->
                show(Stream.of(value.getClass().getRecordComponents())
                        .map(component -> ReflectionSupport.invokeMethod(component.getAccessor(), value))
                        .toList());
            case null, default -> String.valueOf(value);
        };
    }
}
