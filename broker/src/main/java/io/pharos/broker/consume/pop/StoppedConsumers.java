package io.pharos.broker.consume.pop;

import io.pharos.protocol.internal.pop.GetPopConsumers;
import io.pharos.remoting.Connection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Frees the keys of Apache RocketMQ's push consumers in pop mode, which drop their prefetched messages when they shut down. A
 * consumer that has only lost its connection can still acknowledge, and one that has only unregistered may still work. Thread-safe.
 */
final class StoppedConsumers {
    /** Lets a listener that is running end. */
    private static final long RELEASE_MILLIS = 1_000;

    private final PopService service;
    private final Executor worker;

    /** The groups from which each open connection has unregistered. */
    private final Map<Connection, Set<String>> left = new ConcurrentHashMap<>();

    StoppedConsumers(PopService service, Executor worker) {
        this.service = service;
        this.worker = worker;
    }

    /** A member of a group with keys has unregistered. */
    void unregistered(String group, Connection connection) {
        left.computeIfAbsent(connection, first -> ConcurrentHashMap.newKeySet()).add(group);
        left.keySet().stream().filter(known -> !known.isOpen()).forEach(this::closed);
    }

    void closed(Connection connection) {
        Set<String> groups = left.remove(connection);
        if (groups != null) {
            int holder = GetPopConsumers.holderOf(connection.peer());
            CompletableFuture<Void> unused = CompletableFuture.completedFuture(groups)
                    .thenAcceptAsync(all -> all.forEach(group -> release(group, holder)), worker);
        }
    }

    /** That uses no attempt. A message for which it fails returns when its invisible time ends. */
    private void release(String group, int holder) {
        service.reports().forEachHeld(group, holder, (queue, lease) -> {
            service.attempts().ended(new Attempts.Key(queue, lease.offset()), lease.popTime());
            CompletableFuture<Long> unused = CompletableFuture.completedFuture(lease)
                    .thenCompose(held ->
                            service.changeInvisibleTime(queue, held.offset(), held.popTime(), RELEASE_MILLIS, true));
        });
    }
}
