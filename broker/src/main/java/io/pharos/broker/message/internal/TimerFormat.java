package io.pharos.broker.message.internal;

/** The names in the stored records of timed messages. */
public final class TimerFormat {
    /** Holds timed messages. Apache RocketMQ would deliver those in its own timer topic a second time. */
    public static final String TOPIC = "rmq_sys_pharos_timer";

    /** Holds the timed messages and recalls that Apache RocketMQ has stored. */
    public static final String APACHE_TOPIC = "rmq_sys_wheel_timer";

    /** Marks a recall record of Apache RocketMQ. */
    public static final String APACHE_RECALL = "TIMER_DEL_UNIQKEY";

    private TimerFormat() {}
}
