package io.pharos.broker.state.offset;

/** The messages per second that reports show. Thread-safe; never negative, NaN or infinite. */
public interface Rates {

    /** The rate of messages sent to a topic. */
    double putTps(String topic);

    /** The rate of messages delivered to a group from a topic. */
    double getTps(String group, String topic);
}
