package io.pharos.admin.internal.cluster;

import io.pharos.protocol.internal.replication.Epoch;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a replica reports about its commit log.
 *
 * @param epoch of its last record; 0 for none, and null if the replica does not report it
 * @param corruptAt offset of its first corrupt record; null for none
 * @param lacksUnexpired whether records before the start may be unexpired
 */
public record LogSummary(
        @Nullable Long epoch,
        long start,
        long end,
        @Nullable Long corruptAt,
        boolean lacksUnexpired) {

    /** Reads a broker's runtime info; null if that has no log offsets. */
    public static @Nullable LogSummary of(Map<String, String> runtime) {
        Long start = number(runtime, "commitLogMinOffset");
        Long end = number(runtime, "commitLogMaxOffset");
        if (start == null || end == null) {
            return null;
        }
        String epochs = runtime.get(RuntimeKeys.LOG_EPOCHS);
        return new LogSummary(
                epochs == null
                        ? null
                        : Long.valueOf(Epoch.parse(epochs).stream()
                                .mapToLong(Epoch::number)
                                .max()
                                .orElse(0)),
                start,
                end,
                number(runtime, RuntimeKeys.LOG_CORRUPT_AT),
                Boolean.parseBoolean(runtime.get(RuntimeKeys.LOG_LACKS_UNEXPIRED)));
    }

    static @Nullable Long number(Map<String, String> runtime, String key) {
        String text = runtime.getOrDefault(key, "");
        return text.matches("\\d{1,18}") ? Long.valueOf(text) : null;
    }

    public boolean hasRecords() {
        return end > start;
    }

    /** Whether the other log has unexpired records before this one's start. */
    public boolean lacksHeadOf(LogSummary other) {
        return lacksUnexpired && other.hasRecords() && start > other.start;
    }
}
