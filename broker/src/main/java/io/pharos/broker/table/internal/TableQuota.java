package io.pharos.broker.table.internal;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.util.Set;

/**
 * Bounds the topic or group table by the heap. Each change encodes the whole table, so a long name counts as several
 * entries.
 */
public final class TableQuota {
    public static final TableQuota UNLIMITED = new TableQuota(Long.MAX_VALUE);

    private static final int CHARS_PER_ENTRY = 64;

    private final long maxEntries;

    public TableQuota(long maxEntries) {
        this.maxEntries = maxEntries;
    }

    /**
     * Refuses growth past the limit. A table that was loaded with more entries can still change and shrink.
     *
     * @param what is being created
     * @param things what the table holds, in the plural
     * @throws RequestFailed 1 with the limit and the remedy
     */
    public void check(String what, String things, Set<String> before, Set<String> after) {
        if (after.size() > before.size()
                && after.stream()
                                .mapToLong(name -> 1 + (name.length() - 1) / CHARS_PER_ENTRY)
                                .sum()
                        > maxEntries) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    what + " not created: this broker has " + before.size() + " " + things + " and its heap allows "
                            + maxEntries + " (a name counts once for each " + CHARS_PER_ENTRY
                            + " characters); delete unused ones, or raise PHAROS_HEAP of the broker and its name servers");
        }
    }
}
