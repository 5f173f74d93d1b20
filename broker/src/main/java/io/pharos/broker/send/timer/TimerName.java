package io.pharos.broker.send.timer;

import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.message.MessageProperties;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The name of a timer within its topic. */
public record TimerName(String topic, String text) {
    /** The values of {@link TimerNames#ARRIVAL}. A copy comes from a drain, or from a lost region. */
    static final String SENT = "sent";

    static final String COPIED = "copied";

    /** The name under which a record waits; null if it has none. */
    public static @Nullable TimerName ofWaiting(String properties) {
        if (MessageProperties.get(properties, TimerNames.ARRIVAL) == null) {
            return null;
        }
        String topic = MessageProperties.get(properties, MessageProperties.REAL_TOPIC);
        String text = MessageProperties.get(properties, TimerNames.PROPERTY);
        return topic == null || text == null ? null : new TimerName(topic, text);
    }

    /** Changes the properties of a message that does not wait under its name, or no longer does. */
    static void retire(Map<String, String> properties) {
        properties.remove(TimerNames.ARRIVAL);
        String text = properties.remove(TimerNames.PROPERTY);
        if (text != null) {
            properties.put(TimerNames.FORMER_NAME, text);
        }
    }
}
