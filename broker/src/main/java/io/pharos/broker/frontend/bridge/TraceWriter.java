package io.pharos.broker.frontend.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.base.Clock;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.protocol.internal.trace.TraceBuffer;
import io.pharos.protocol.internal.trace.TraceRecord;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.store.MessageStore;
import io.pharos.store.StoreRefused;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** Stores trace records for the clients that write none themselves. Thread-safe; only {@link #flush} touches the store. */
public final class TraceWriter {
    private final MessageStore store;
    private final Supplier<BrokerConfig> config;
    private final Clock clock;
    private final boolean hasTopic;
    private final TraceBuffer buffer = new TraceBuffer();
    private final LongAdder dropped = new LongAdder();

    public TraceWriter(MessageStore store, Supplier<BrokerConfig> config, Clock clock) {
        this.store = store;
        this.config = config;
        this.clock = clock;
        hasTopic = config.get().get(BrokerKeys.TRACE_TOPIC_ENABLE);
    }

    public boolean isEnabled() {
        return hasTopic && config.get().get(BrokerKeys.TRACE_ON);
    }

    /** Never blocks or fails. Tools show the client's address as the record's host. */
    public void add(String clientAddress, TraceRecord record) {
        if (!buffer.offer(clientAddress, record)) {
            dropped.increment();
        }
    }

    /** Records that found the buffer full, or that the store refused. */
    public long dropped() {
        return dropped.sum();
    }

    public void flush() {
        for (TraceBuffer.Batch batch : buffer.drain()) {
            Message message = new Message(
                    config.get().get(BrokerKeys.MSG_TRACE_TOPIC_NAME),
                    0,
                    0,
                    0,
                    clock.wallMillis(),
                    Host.parse(batch.source()),
                    0,
                    0,
                    MessageProperties.format(Map.of(MessageProperties.KEYS, String.join(" ", batch.keys()))),
                    UTF_8.encode(batch.body()));
            try {
                var unused = store.append(message, false);
            } catch (StoreRefused refused) {
                dropped.add(batch.records());
            }
        }
    }
}
