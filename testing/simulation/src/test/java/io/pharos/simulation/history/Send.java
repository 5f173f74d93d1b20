package io.pharos.simulation.history;

import io.pharos.protocol.broker.MessageQueue;
import io.pharos.simulation.scenario.Names;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;

/** One attempt of an application to send a message, whose body is the id. */
public final class Send extends Period {
    /** The queue of an acknowledged send whose producer does not learn it, until a consumer has shown the real one. */
    public static final MessageQueue UNKNOWN_QUEUE = new MessageQueue("unknown", "unknown", 0);

    public final int id;
    public final String client;
    public final String topic;

    /** Differs between two runs of one client. */
    public final int process;

    /** Null without one. */
    public final String key;

    /** Where a new consumer group finds it at the end. */
    public final Set<Copy> copies = new LinkedHashSet<>();

    private MessageQueue queue;
    private String failure;

    /** One record in a queue. */
    public record Copy(MessageQueue queue, long offset) {}

    Send(int id, double start, String client, int process, String topic, String key) {
        super(start);
        this.id = id;
        this.client = client;
        this.process = process;
        this.topic = topic;
        this.key = key;
    }

    /** The client's name without the number of its instance. */
    public String program() {
        return Names.programOf(client);
    }

    /** Whether the producer chooses the queue from its route, as Apache RocketMQ's remoting clients and its proxy do. */
    public boolean followsRoutes() {
        return client.startsWith("apache-") || client.startsWith("go-") || client.startsWith("proxy-");
    }

    /** Whether the brokers place it by its key. */
    public boolean namesKey() {
        return key != null && !followsRoutes();
    }

    /** A transaction counts as acknowledged once its half message is, and its local transaction has committed. */
    public boolean isTransactional() {
        return program().endsWith("transactions");
    }

    public boolean isByHttp() {
        return client.startsWith("http-");
    }

    /** Whether it is acknowledged, and may be stored in this broker group. */
    public boolean mayBeIn(String group) {
        return queue != null
                && (queue.equals(UNKNOWN_QUEUE) || queue.brokerName().equals(group));
    }

    /** A consumer has received it from this queue. */
    public void foundIn(MessageQueue actual) {
        if (UNKNOWN_QUEUE.equals(queue) && actual.topic().equals(topic)) {
            queue = actual;
        }
    }

    public String body() {
        return Integer.toString(id);
    }

    void finish(double time, MessageQueue storedIn, String cause) {
        endAt(time);
        queue = storedIn;
        failure = cause;
    }

    public boolean isAcknowledged() {
        return queue != null;
    }

    /** Null unless it is acknowledged. */
    public MessageQueue queue() {
        return queue;
    }

    /** Null unless the application has seen it fail. A one-way send is neither acknowledged nor failed. */
    public String failure() {
        return failure;
    }

    @Override
    public boolean equals(Object other) {
        return this == other;
    }

    /** All identity hashes are equal in the simulation's JVM. */
    @Override
    public int hashCode() {
        return id;
    }

    @Override
    public String toString() {
        String outcome = queue != null ? "stored in " + queue.brokerName() + "/" + queue.queueId() : failure;
        return String.format(
                Locale.ROOT,
                "message %d of %s%s (sent from %.1f to %.1f s%s)",
                id,
                client,
                key == null ? "" : " with key " + key,
                start(),
                end(),
                outcome == null ? "" : ", " + outcome);
    }
}
