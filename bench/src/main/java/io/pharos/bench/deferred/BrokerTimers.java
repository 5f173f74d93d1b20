package io.pharos.bench.deferred;

import io.pharos.bench.load.BlockingConnection;
import io.pharos.bench.load.Frame;
import io.pharos.bench.process.Machine;
import io.pharos.bench.subject.Broker;
import io.pharos.bench.subject.Server;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.internal.timer.CancelTimer;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.message.MessageProperties;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;

/** A broker's timed messages, with or without names. */
final class BrokerTimers implements TimerStore {
    private static final String TOPIC = "deadlines";

    private final Broker broker;
    private final boolean hasNames;
    private final byte[] body;
    private final long firstDueMillis =
            System.currentTimeMillis() + Duration.ofDays(1).toMillis();
    private BlockingConnection connection;

    BrokerTimers(Broker broker, boolean hasNames, byte[] body) throws IOException {
        this.broker = broker;
        this.hasNames = hasNames;
        this.body = body.clone();
        connection = new BlockingConnection(broker.port());
    }

    @Override
    public String label() {
        return hasNames ? "Pharos with names" : "Pharos without names";
    }

    @Override
    public long pid() {
        return broker.server().pid();
    }

    @Override
    public void resume() throws IOException {
        broker.resume();
    }

    @Override
    public void suspend() throws IOException {
        broker.suspend();
    }

    @Override
    public void set(long first, int count) throws IOException {
        connection.sendAll(count, i -> message(first + i));
    }

    private SendMessage message(long number) {
        StringBuilder properties = new StringBuilder();
        MessageProperties.append(
                properties, MessageProperties.UNIQUE_KEY, "7F000001" + (1_000_000_000_000_000_000L + number));
        MessageProperties.append(
                properties, MessageProperties.TIMER_DELIVER_MILLIS, Long.toString(firstDueMillis + number));
        if (hasNames) {
            MessageProperties.append(properties, TimerNames.PROPERTY, "order-" + number);
        }
        return new SendMessage(
                SendMessage.Form.SHORT,
                "bench",
                TOPIC,
                "TBW102",
                1,
                0,
                0,
                firstDueMillis,
                0,
                properties.toString(),
                0,
                false,
                null,
                false,
                ByteBuffer.wrap(body));
    }

    @Override
    public int cancel(long first, int count) throws IOException {
        if (!hasNames) {
            return 0;
        }
        connection.sendAll(count, i -> new CancelTimer(TOPIC, "order-" + (first + i)));
        return count;
    }

    @Override
    public void verify(long pending) throws IOException {
        long deadline = System.nanoTime() + Machine.TIMEOUT.toNanos();
        while (!broker.server().call(runtimeInfo()).contains(countOf(pending))) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("the broker does not have " + pending + " timers");
            }
            Machine.pause(Duration.ofMillis(20));
        }
    }

    /** Kills the broker, and times its start. */
    Map<String, Double> restart(long pending) throws IOException {
        connection.close();
        broker.crash(new Server.StartupProbe(runtimeInfo(), countOf(pending)));
        connection = new BlockingConnection(broker.port());
        return broker.server().startFigures();
    }

    private static Frame runtimeInfo() {
        return Frame.of(28, "", new byte[0]);
    }

    private static String countOf(long pending) {
        return "\"timerCongestNum\":\"" + pending + "\"";
    }

    @Override
    public void close() throws IOException {
        try (broker) {
            connection.close();
        }
    }
}
