package io.pharos.nameserver.watch;

import io.pharos.nameserver.route.RouteQuery;
import org.jspecify.annotations.Nullable;

/** One topic that one connection watches. The watcher's lock guards all fields except the slot. */
final class Subscription {
    /** The measured approximate memory of a subscription. */
    private static final long BYTES = 110;

    private final Watcher watcher;

    /** Index in the topic's list; belongs to {@link WatchedTopic}. */
    int slot = -1;

    /** The watcher's query for the topic. */
    final RouteQuery query;

    /** The revision last sent to the watcher; null if there is none. */
    @Nullable
    String sentRevision;

    /** Whether the topic may have changed since. */
    boolean dirty;

    Subscription(Watcher watcher, RouteQuery query) {
        this.watcher = watcher;
        this.query = query;
    }

    /** The estimated memory of a subscription in bytes, excluding the topic name. */
    static long bytes(RouteQuery query) {
        return BYTES + (query.zone() == null ? 0 : query.zone().length());
    }

    Watcher watcher() {
        return watcher;
    }
}
