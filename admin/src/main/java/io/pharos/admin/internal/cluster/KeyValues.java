package io.pharos.admin.internal.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** A server's configuration or runtime statistics. A required value that is missing is an error, never 0. */
public record KeyValues(String server, SortedMap<String, String> values) {
    /** Servers write {@code key=value} lines without escaping. */
    static KeyValues parse(String server, ByteBuffer body) {
        SortedMap<String, String> values = new TreeMap<>();
        UTF_8.decode(body)
                .toString()
                .lines()
                .map(line -> line.split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> values.put(pair[0], pair[1]));
        return new KeyValues(server, values);
    }

    /** Servers read updates as Java properties. */
    public static ByteBuffer encode(Map<String, String> changes) {
        Properties properties = new Properties();
        changes.forEach(properties::setProperty);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            properties.store(bytes, null);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    public boolean has(String key) {
        return values.containsKey(key);
    }

    public boolean isTrue(String key) {
        return Boolean.parseBoolean(values.get(key));
    }

    /** Parses a required value. */
    public <T> T get(String key, Function<String, T> parser) {
        String value = values.get(key);
        if (value == null) {
            throw AdminException.rejected(server + " does not report " + key);
        }
        return AdminClient.decode(server, value.strip(), parser);
    }

    public long number(String key) {
        return get(key, Long::parseLong);
    }
}
