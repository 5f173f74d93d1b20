package io.pharos.broker.request.internal;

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

    public static Resource group(@Nullable String name) {
        return new Resource(Kind.GROUP, name == null || name.isBlank() ? ALL : name);
    }
}
