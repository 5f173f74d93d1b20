package io.pharos.simulation.history;

import io.pharos.protocol.broker.MessageQueue;
import java.util.Locale;

/** One attempt of an application to send a message, whose body is the id. */
public final class Send extends Period {
    public final int id;
    public final String client;
    public final String topic;

    /** Null without one. */
    public final String key;

    private MessageQueue queue;
    private String failure;

    Send(int id, double start, String client, String topic, String key) {
        super(start);
        this.id = id;
        this.client = client;
        this.topic = topic;
        this.key = key;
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
