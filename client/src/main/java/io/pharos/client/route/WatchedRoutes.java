package io.pharos.client.route;

import io.pharos.protocol.extension.RouteRevision;
import io.pharos.protocol.route.RouteStates;
import io.pharos.protocol.route.TopicRoute;
import io.pharos.protocol.route.WatchList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last routes of the watched topics. Notifies the listener of changes. Not thread-safe. */
final class WatchedRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(WatchedRoutes.class);

    private final Map<String, Entry> entries = new LinkedHashMap<>();
    private final RouteListener listener;

    WatchedRoutes(RouteListener listener) {
        this.listener = listener;
    }

    private static final class Entry {
        private @Nullable String revision;
        private @Nullable TopicRoute route;
        private boolean notified;
    }

    /** Whether the topic was not watched before. */
    boolean add(String topic) {
        return entries.putIfAbsent(topic, new Entry()) == null;
    }

    /** Whether the topic was watched. */
    boolean remove(String topic) {
        return entries.remove(topic) != null;
    }

    List<String> topics() {
        return List.copyOf(entries.keySet());
    }

    /** The revision of a topic's last route; null if there is none. */
    @Nullable
    String revision(String topic) {
        Entry entry = entries.get(topic);
        return entry == null ? null : entry.revision;
    }

    /** These topics with their last revisions. */
    WatchList list(Collection<String> topics) {
        Map<String, Optional<String>> list = new LinkedHashMap<>();
        for (String topic : topics) {
            list.put(topic, Optional.ofNullable(revision(topic)));
        }
        return new WatchList(list);
    }

    /** Applies a state from a watch, unless its revision is older than the known one. */
    void apply(RouteStates.One state) {
        Entry entry = entries.get(state.topic());
        if (entry != null
                && state.state() != RouteStates.State.UNCHANGED
                && !isOutdated(state.revision(), entry.revision)) {
            update(state.topic(), entry, state.revision(), state.route());
        }
    }

    /**
     * Applies the response to a poll.
     *
     * @param revision null from Apache RocketMQ's name server
     */
    void apply(String topic, @Nullable String revision, @Nullable TopicRoute route) {
        Entry entry = entries.get(topic);
        if (entry != null) {
            update(topic, entry, revision, route);
        }
    }

    private void update(String topic, Entry entry, @Nullable String revision, @Nullable TopicRoute route) {
        entry.revision = revision;
        if (entry.notified && Objects.equals(entry.route, route)) {
            return;
        }
        entry.notified = true;
        entry.route = route;
        try {
            listener.changed(topic, route);
        } catch (RuntimeException failure) {
            LOG.error("route listener failed topic=[{}]", topic, failure);
        }
    }

    private static boolean isOutdated(String revision, @Nullable String known) {
        RouteRevision fresh = RouteRevision.parse(revision);
        RouteRevision held = known == null ? null : RouteRevision.parse(known);
        return fresh != null && held != null && fresh.isOutdatedBy(held);
    }
}
