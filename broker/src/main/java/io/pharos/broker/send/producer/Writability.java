package io.pharos.broker.send.producer;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicConfig;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/** Checks, for every message, that both the broker and the topic are writable. Thread-safe. */
public final class Writability {
    private final String broker;
    private final IntSupplier brokerPermission;
    private final Predicate<String> inGracePeriod;

    /**
     * Creates the check, which reads the broker's permission each time.
     *
     * @param broker the broker name, for error remarks
     * @param inGracePeriod whether a topic became read-only so recently that producers may still have the old route
     */
    public Writability(String broker, IntSupplier brokerPermission, Predicate<String> inGracePeriod) {
        this.inGracePeriod = inGracePeriod;
        this.broker = broker;
        this.brokerPermission = brokerPermission;
    }

    /** Checks only the topic's permission. */
    void checkTopic(TopicConfig topic) {
        if ((topic.permission() & Permission.WRITE) == 0 && !inGracePeriod.test(topic.name())) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    "the topic[" + topic.name() + "] sending message is forbidden: its permission on broker[" + broker
                            + "] is " + topic.permission());
        }
    }

    /** Rejects a send if the broker is not writable. Must also be called before a topic is created for a message. */
    void checkBroker() {
        if ((brokerPermission.getAsInt() & Permission.WRITE) == 0) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    "the broker[" + broker + "] sending message is forbidden: it is being taken out of service; "
                            + "send to another broker of the topic");
        }
    }
}
