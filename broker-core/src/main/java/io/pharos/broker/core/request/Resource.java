package io.pharos.broker.core.request;

import io.pharos.protocol.message.MessageId;
import org.jspecify.annotations.Nullable;

/** A topic, a consumer group or the cluster, as a request names it. The name {@code *} stands for all of a kind. */
public record Resource(Kind kind, String name) {
    public static final String ALL = "*";
    public static final Resource CLUSTER = new Resource(Kind.CLUSTER, ALL);

    /** The kinds of resources. */
    public enum Kind {
        CLUSTER,
        TOPIC,
        GROUP
    }

    /** A request that names no topic can concern any. */
    public static Resource topic(@Nullable String name) {
        return new Resource(Kind.TOPIC, name == null || name.isBlank() ? ALL : name);
    }

    /** The commit log offset in an offset message id; -1, where no record is, if it is malformed. */
    public static long offsetIn(@Nullable String messageId) {
        try {
            return MessageId.parse(String.valueOf(messageId)).physicalOffset();
        } catch (IllegalArgumentException malformed) {
            return -1;
        }
    }

    public static Resource group(@Nullable String name) {
        return new Resource(Kind.GROUP, name == null || name.isBlank() ? ALL : name);
    }
}
