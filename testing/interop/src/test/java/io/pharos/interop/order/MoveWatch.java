package io.pharos.interop.order;

import com.alibaba.fastjson2.JSON;
import com.alibaba.fastjson2.JSONObject;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.RawResponse;
import io.pharos.protocol.internal.order.GetSlots;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Samples the routes of topics, and the groups that the brokers hold back. A busy machine can make it miss an event, but
 * never invent one. Thread-safe.
 */
final class MoveWatch implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final int WRITE_PERMISSION = 2;

    private final Servers servers;
    private final AdminClient admin;
    private final Map<String, List<Route>> routes = new HashMap<>();
    private final Map<String, Set<String>> heldGroups = new HashMap<>();
    private final CompletableFuture<Void> sampling;
    private volatile boolean isClosed;

    /** What a route offers to producers: the writable queues of each broker, and its {@code orderTopicConf}. */
    record Route(Map<String, Integer> queues, String orderConf) {}

    /** The successive routes of a topic, and the groups that have waited for its moved keys. */
    record Events(List<Route> routes, Set<String> heldGroups) {
        /** How often the queues of one broker have changed at most. */
        long routeChanges() {
            return routes.stream()
                    .flatMap(route -> route.queues().keySet().stream())
                    .mapToLong(this::changesOf)
                    .max()
                    .orElse(0);
        }

        private long changesOf(String broker) {
            List<Integer> counts = routes.stream()
                    .map(route -> route.queues().getOrDefault(broker, 0))
                    .toList();
            return IntStream.range(1, counts.size())
                    .filter(index -> !counts.get(index).equals(counts.get(index - 1)))
                    .count();
        }
    }

    MoveWatch(Servers servers, List<String> topics) {
        this.servers = servers;
        admin = new AdminClient(
                new AdminConfig(List.of(servers.firstNameServer().address()), Duration.ofSeconds(5), null, null),
                Clock.system());
        for (String topic : topics) {
            routes.put(topic, new ArrayList<>());
            heldGroups.put(topic, new TreeSet<>());
        }
        sampling = CompletableFuture.runAsync(
                () -> {
                    while (!isClosed) {
                        topics.forEach(this::sampleRoute);
                        if (servers.isPharos()) {
                            servers.brokers().forEach(this::sampleWaits);
                        }
                        LockSupport.parkNanos(INTERVAL.toNanos());
                    }
                },
                task -> new Thread(task, "move-watch").start());
    }

    private void sampleRoute(String topic) {
        RawResponse response;
        try {
            response = servers.firstNameServer().route(topic);
        } catch (UncheckedIOException restarting) {
            return;
        }
        if (response.code() != 0) {
            return;
        }
        JSONObject body = JSON.parseObject(response.body());
        Map<String, Integer> queues = new TreeMap<>();
        for (JSONObject data : body.getJSONArray("queueDatas").toList(JSONObject.class)) {
            if ((data.getIntValue("perm") & WRITE_PERMISSION) != 0 && data.getIntValue("writeQueueNums") > 0) {
                queues.put(data.getString("brokerName"), data.getIntValue("writeQueueNums"));
            }
        }
        noteRoute(topic, new Route(queues, body.containsKey("orderTopicConf") ? body.getString("orderTopicConf") : ""));
    }

    private synchronized void noteRoute(String topic, Route route) {
        List<Route> seen = routes.get(topic);
        if (seen.isEmpty() || !seen.get(seen.size() - 1).equals(route)) {
            seen.add(route);
        }
    }

    private void sampleWaits(Broker broker) {
        AdminClient.attempt(
                        BrokerClient.at(admin, broker.name(), broker.address()),
                        client -> client.read(new GetSlots(null), GetSlots::decodeStatus))
                .value()
                .ifPresent(statuses -> statuses.forEach(this::noteWaits));
    }

    private synchronized void noteWaits(GetSlots.Status status) {
        if (heldGroups.containsKey(status.topic())) {
            status.waits().forEach(wait -> heldGroups.get(status.topic()).add(wait.group()));
        }
    }

    /** Returns the events since the previous call. They begin with the last route of that call. */
    synchronized Events takeEvents(String topic) {
        sampling.getNow(null);
        List<Route> seen = routes.get(topic);
        Events events = new Events(List.copyOf(seen), Set.copyOf(heldGroups.get(topic)));
        seen.subList(0, Math.max(0, seen.size() - 1)).clear();
        heldGroups.get(topic).clear();
        return events;
    }

    @Override
    public void close() {
        isClosed = true;
        try (admin) {
            sampling.join();
        }
    }
}
