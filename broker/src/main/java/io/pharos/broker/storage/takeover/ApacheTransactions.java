package io.pharos.broker.storage.takeover;

import io.pharos.broker.core.message.TransactionFormat;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.util.function.Consumer;

/** Reads the transactions that Apache RocketMQ left in a store. Source: its {@code TransactionalMessageServiceImpl}. */
public final class ApacheTransactions {
    private ApacheTransactions() {}

    /** Visits the half and op records after the saved progress, in commit log order. */
    public static void replay(MessageStore store, Consumer<MessageRecord> visitor) throws IOException {
        if (store.maxOffset(TransactionFormat.HALF_TOPIC, 0) == 0) {
            return;
        }
        QueueScan halves = scan(store, TransactionFormat.HALF_TOPIC);
        QueueScan ops = scan(store, TransactionFormat.OP_TOPIC);
        MessageRecord op = ops.next();
        for (MessageRecord half = halves.next(); half != null; half = halves.next()) {
            for (; op != null && op.physicalOffset() < half.physicalOffset(); op = ops.next()) {
                visitor.accept(op);
            }
            visitor.accept(half);
        }
        for (; op != null; op = ops.next()) {
            visitor.accept(op);
        }
    }

    private static QueueScan scan(MessageStore store, String topic) throws IOException {
        ApacheTables tables = new ApacheTables(store.settings().root().resolve("config"));
        return new QueueScan(
                store, topic, tables.offsets(topic, TransactionFormat.GROUP).getOrDefault(0, 0L));
    }
}
