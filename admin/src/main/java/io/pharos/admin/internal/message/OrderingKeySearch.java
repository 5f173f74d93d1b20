package io.pharos.admin.internal.message;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Looks for an ordering key among the newest messages of a topic, because no index has ordering keys. */
record OrderingKeySearch(AdminClient client) {
    private static final int MAX_STEPS = 4;

    /**
     * What was found.
     *
     * @param messages oldest first
     * @param gap says what was not searched; null if all was
     */
    record Result(List<StoredMessage> messages, @Nullable String gap) {}

    /** Never fails, since the caller may have the right to use the index, and none to read the queues. */
    Result newest(String topic, String key, MessageFinder.TimeRange range, int limit) {
        MessageScan scan = new MessageScan(client, topic, range, new MessageFilter(null, key, null, null), true);
        try {
            Partial<MessageScan.Found> found = scan.findQueued(limit, MAX_STEPS);
            List<StoredMessage> messages = new ArrayList<>(found.value().messages());
            Collections.reverse(messages);
            if (!found.failures().isEmpty()) {
                return new Result(
                        messages,
                        "not all ordering keys were searched: "
                                + found.failures().get(0).detail());
            }
            return new Result(
                    messages,
                    found.value().remaining() == 0
                            ? null
                            : "only the newest " + found.value().scanned() + " messages were searched for this ordering"
                                    + " key; 'pharos message find --backward --key' searches all");
        } catch (AdminException refused) {
            return new Result(List.of(), "ordering keys were not searched: " + refused.getMessage());
        }
    }
}
