package io.pharos.protocol.broker;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.DataVersionCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The requested page of a broker's table. 5.5 clients read long tables in pages; all others read the whole table.
 *
 * @param from the number of entries that the client already has; null for none
 * @param most the maximum page size; null for all entries
 * @param version the table version that those entries came from; null if the client has none
 */
public record TablePage(
        @Nullable Integer from,
        @Nullable Integer most,
        @Nullable DataVersion version) {
    /** The whole table. */
    public static final TablePage WHOLE = new TablePage(null, null, null);

    static TablePage read(FieldReader fields, String from, String most) {
        String version = fields.optionalText("dataVersion");
        return new TablePage(
                count(fields, from),
                count(fields, most),
                version == null || version.isBlank()
                        ? null
                        : DataVersionCodec.decode(ByteBuffer.wrap(version.getBytes(StandardCharsets.UTF_8))));
    }

    private static @Nullable Integer count(FieldReader fields, String name) {
        Long count = fields.optionalNumber(name, 0, Integer.MAX_VALUE);
        return count == null ? null : (Integer) count.intValue();
    }

    ExtFields toExt(String fromName, String maxName) {
        String text = version == null ? null : new String(DataVersionCodec.encode(version), StandardCharsets.UTF_8);
        return ExtFields.builder()
                .put(fromName, from)
                .put("dataVersion", text)
                .put(maxName, most)
                .build();
    }

    /**
     * Returns this page of a table. If the table has changed since the client's last page, it starts from the
     * beginning.
     *
     * <p>5.5.0 clients consider a table complete when one entry is still missing, so a page never leaves exactly one
     * entry. Source: {@code getAllTopicConfig} and {@code getAllSubscriptionGroup} of Apache RocketMQ's
     * {@code MQClientAPIImpl}.
     *
     * @param currentVersion the current version of the table
     */
    public <V> SortedMap<String, V> of(SortedMap<String, V> table, DataVersion currentVersion) {
        if (most == null && from == null) {
            return table;
        }
        int start = from == null || !currentVersion.equals(version) ? 0 : from;
        long end = most == null ? Integer.MAX_VALUE : (long) start + Math.max(1, most);
        if (end == table.size() - 1L) {
            end++;
        }
        SortedMap<String, V> page = new TreeMap<>();
        int index = 0;
        for (Map.Entry<String, V> entry : table.entrySet()) {
            if (index >= end) {
                break;
            }
            if (index >= start) {
                page.put(entry.getKey(), entry.getValue());
            }
            index++;
        }
        return Collections.unmodifiableSortedMap(page);
    }
}
