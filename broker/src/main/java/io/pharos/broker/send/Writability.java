package io.pharos.broker.send;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicConfig;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * Whether a message may be stored: the broker's permission AND the topic's, looked at for every message. Thread-safe.
 */
public final class Writability {
    private final String broker;
    private final IntSupplier brokerPermission;
    private final Predicate<String> inGracePeriod;

    /**
     * Asks for the broker's permission each time.
     *
     * @param broker name, for refusals
     */
    public Writability(String broker, IntSupplier brokerPermission) {
        this(broker, brokerPermission, topic -> false);
    }

    /**
     * The same with a grace period for topics.
     *
     * @param inGracePeriod whether a topic became read-only so recently that producers may still have the old route
     */
    public Writability(String broker, IntSupplier brokerPermission, Predicate<String> inGracePeriod) {
        this.inGracePeriod = inGracePeriod;
        this.broker = broker;
        this.brokerPermission = brokerPermission;
    }

    /**
     * Refuses what may not be written.
     *
     * @throws RequestFailed with a code on which producers turn to another broker
     */
    public void check(TopicConfig topic) {
        checkBroker();
        checkTopic(topic);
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

    /** Refuses everything while the broker takes nothing; to be asked before a topic is created for a message, too. */
    void checkBroker() {
        if ((brokerPermission.getAsInt() & Permission.WRITE) == 0) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    "the broker[" + broker + "] sending message is forbidden: it is being taken out of service; "
                            + "send to another broker of the topic");
        }
    }
}
