package io.pharos.broker.storage.store;

import io.pharos.base.Clock;
import io.pharos.broker.core.metrics.BrokerMetrics;
import io.pharos.store.MessageStore;
import java.util.List;
import java.util.function.DoubleSupplier;

/** The metrics of the store. Source of the names: {@code DefaultStoreMetricsConstant}. */
record StoreMetrics(BrokerMetrics metrics, MessageStore store, Clock clock) {
    void register() {
        for (String name : List.of("rocketmq_storage_size", "rocketmq_storage_size_bytes")) {
            storage(name, "Bytes of the commit log.", () -> store.logEnd() - store.logStart());
        }
        storage(
                "rocketmq_storage_dispatch_behind_bytes",
                "Bytes of the commit log that consumers cannot read yet.",
                () -> Math.max(0, store.logEnd() - store.readableTo()));
        storage(
                "rocketmq_storage_flush_behind_bytes",
                "Bytes of the commit log that are not flushed yet.",
                () -> Math.max(0, store.logEnd() - store.flushedTo()));
        metrics.gauge(
                "pharos_damaged_messages",
                "Corrupt messages that consumers requested since startup.",
                store::damagedMessages);
        metrics.server()
                .gauge(
                        "pharos_disk_used_percent",
                        "How full the disk is, the fuller one when there are two; -1 when that is not known.",
                        store::diskPercent);
        for (String unit : List.of("", "_milliseconds")) {
            storage(
                    "rocketmq_storage_message_reserve_time" + unit,
                    "Milliseconds since the oldest message was stored.",
                    () -> {
                        long earliest = store.earliestTime();
                        return earliest < 0 ? 0 : Math.max(0, clock.wallMillis() - earliest);
                    });
        }
        metrics.gauge(
                "pharos_store_refusing",
                "1 while the disk is full or fails and no message is stored, 0 otherwise.",
                () -> store.refusal().isPresent() ? 1 : 0);
    }

    private void storage(String name, String help, DoubleSupplier value) {
        metrics.gauges(
                name,
                help,
                List.of("storage_type", "storage_medium"),
                all -> all.call(value.getAsDouble(), "local", "disk"));
    }
}
