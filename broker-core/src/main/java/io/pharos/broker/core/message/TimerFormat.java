package io.pharos.broker.core.message;

import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageProperties;

/** The names in the stored records of timed messages. */
public final class TimerFormat {
    /** Holds timed messages. Apache RocketMQ would deliver those in its own timer topic a second time. */
    public static final String TOPIC = "rmq_sys_pharos_timer";

    /** Holds the timed messages and recalls that Apache RocketMQ has stored. */
    public static final String APACHE_TOPIC = "rmq_sys_wheel_timer";

    /** Marks a recall record of Apache RocketMQ. */
    public static final String APACHE_RECALL = "TIMER_DEL_UNIQKEY";

    /** The prefix of the properties that request or recall a timer. */
    public static final String PROPERTY_PREFIX = "TIMER_DEL";

    private TimerFormat() {}

    /** Whether properties request a timer. A delay level overrides them. */
    public static boolean isTimed(String properties, DelayLevels levels) {
        return properties.contains(PROPERTY_PREFIX)
                && levels.of(properties) == 0
                && MessageProperties.TIMERS.stream().anyMatch(name -> MessageProperties.get(properties, name) != null);
    }
}
