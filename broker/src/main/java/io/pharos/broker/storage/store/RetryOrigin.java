package io.pharos.broker.storage.store;

import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import io.pharos.store.MessageStore;
import org.jspecify.annotations.Nullable;

/** The topic that a retry comes from. A group's retry topic holds the retries of all its topics. */
public final class RetryOrigin {
    private RetryOrigin() {}

    /**
     * The topic that a message in a retry topic names; null if it names none. A consumer that makes the copy itself omits the
     * namespace, which is that of its group.
     */
    public static @Nullable String of(MessageStore store, String retryTopic, String properties) {
        String named = MessageProperties.get(properties, MessageProperties.RETRY_TOPIC);
        int namespaceEnd = retryTopic.indexOf('%', Names.RETRY.length()) + 1;
        if (named == null || namespaceEnd == 0) {
            return named;
        }
        String qualified = retryTopic.substring(Names.RETRY.length(), namespaceEnd) + named;
        return store.queueIdLimit(qualified) > 0 || store.begun(qualified) > 0 ? qualified : named;
    }

    /**
     * Whether a record is a retry whose topic was deleted after the record was stored.
     *
     * @param destination the topic that the record is in, or waits for
     */
    public static boolean isDeleted(MessageStore store, String destination, MessageRecord record) {
        String origin = destination.startsWith(Names.RETRY) ? of(store, destination, record.properties()) : null;
        return origin != null && record.physicalOffset() < store.begun(origin);
    }
}
