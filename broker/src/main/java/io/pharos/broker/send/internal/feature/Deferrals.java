package io.pharos.broker.send.internal.feature;

import io.pharos.broker.send.internal.Deferral;
import io.pharos.broker.timer.internal.feature.TimersFeature;
import io.pharos.broker.transaction.internal.feature.TransactionsFeature;
import io.pharos.protocol.message.Message;
import io.pharos.store.Appended;
import java.util.concurrent.CompletableFuture;

/** Hands half messages and timed messages to their features. */
record Deferrals(TransactionsFeature transactions, TimersFeature timers) implements Deferral {
    @Override
    public CompletableFuture<Appended> prepare(Message message, String producerGroup, boolean wait) {
        return transactions.prepare(message, producerGroup, wait);
    }

    @Override
    public long dueMillis(Message message) {
        return timers.timers().dueMillis(message);
    }

    @Override
    public CompletableFuture<Appended> schedule(Message message, long dueMillis, boolean wait) {
        return timers.schedule(message, dueMillis, wait);
    }

    @Override
    public String recallHandle(String topic, String uniqueKey, long dueMillis, Appended appended) {
        return timers.timers().recallHandle(topic, uniqueKey, dueMillis, appended);
    }
}
