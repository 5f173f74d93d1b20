package io.pharos.broker.consume.lite;

import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.internal.lite.NotifyUnsubscribeLite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** A master's {@link LitePoller}s. It passes the changes of the state on to them. Runs on the loop, except as a listener. */
final class LitePollers implements LiteState.Listener {
    private final LiteContext context;
    private final LiteSubscriptions subscriptions;

    /** By topic and group. */
    private final Map<String, Map<String, LitePoller>> pollers = new ConcurrentHashMap<>();

    /** Guarded by the state's lock. */
    private final List<Event> events = new ArrayList<>();

    private record Event(String topic, @Nullable String group, int id) {}

    LitePollers(LiteContext context, LiteSubscriptions subscriptions) {
        this.subscriptions = subscriptions;
        this.context = context;
    }

    /** Whether a topic has had pops lately. Thread-safe. */
    boolean isPolled(String topic) {
        return pollers.containsKey(topic);
    }

    /** Thread-safe. */
    boolean hasAny() {
        return !pollers.isEmpty();
    }

    void add(LitePoll poll, LiteGroup settings) {
        dispatch();
        String group = poll.request().group();
        Map<String, LitePoller> byGroup = pollers.computeIfAbsent(settings.topic(), same -> new HashMap<>());
        LitePoller poller = byGroup.get(group);
        if (poller == null || poller.isWildcard() != settings.wildcard()) {
            if (poller != null) {
                poller.close();
            }
            poller = new LitePoller(context, group, settings.topic(), settings.wildcard());
            byGroup.put(group, poller);
        }
        poller.add(poll);
    }

    @Override
    public void changed(String topic, @Nullable String group, int id) {
        if (isPolled(topic) && events.add(new Event(topic, group, id)) && events.size() == 1) {
            execute(this::dispatch);
        }
    }

    @Override
    public void evicted(LiteChange.Client client, String name) {
        execute(() -> {
            subscriptions.evicted(client, name);
            context.rules().notifyEvicted(new NotifyUnsubscribeLite(client.id(), client.group(), name));
        });
    }

    private void execute(Runnable task) {
        try {
            context.loop().execute(task);
        } catch (RejectedExecutionException stopping) {
            events.clear();
        }
    }

    private void dispatch() {
        Set<LitePoller> affected = new LinkedHashSet<>();
        synchronized (context.state()) {
            for (Event event : events) {
                Map<String, LitePoller> byGroup = pollers.getOrDefault(event.topic, Map.of());
                Parent parent = context.state().view(event.topic);
                LitePoller one = event.group == null ? null : byGroup.get(event.group);
                for (LitePoller poller :
                        event.group == null ? byGroup.values() : one == null ? List.<LitePoller>of() : List.of(one)) {
                    poller.changed(parent, event.id);
                    affected.add(poller);
                }
            }
            events.clear();
        }
        affected.forEach(LitePoller::serveDue);
    }

    void tick() {
        for (Map<String, LitePoller> byGroup : pollers.values()) {
            byGroup.values().forEach(LitePoller::tick);
            byGroup.values().removeIf(LitePoller::isIdle);
        }
        pollers.values().removeIf(Map::isEmpty);
    }

    /** Ends all waiting polls. */
    void close() {
        pollers.values().forEach(byGroup -> byGroup.values().forEach(LitePoller::close));
        pollers.clear();
    }
}
