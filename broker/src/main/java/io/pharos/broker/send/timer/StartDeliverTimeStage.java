package io.pharos.broker.send.timer;

import io.pharos.base.Clock;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.message.SendStage;
import io.pharos.broker.core.message.TimerFormat;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Turns Alibaba Cloud's property for a delivery time into that of Apache RocketMQ, if the broker is set to. */
record StartDeliverTimeStage(LiveConfig config, DelayLevels levels, Clock clock) implements SendStage {
    private static final String PROPERTY = "__STARTDELIVERTIME";
    private static final Pattern MILLIS = Pattern.compile("[0-9]{1,18}");

    @Override
    public List<String> properties() {
        return List.of(PROPERTY);
    }

    @Override
    public Deferral deferral(String properties, int sysFlag) {
        return dueMillis(properties) == null ? Deferral.NONE : Deferral.DELAYED;
    }

    @Override
    public Message admit(Message message, TopicConfig topic, boolean isDeferred) {
        String due = isDeferred ? dueMillis(message.properties()) : null;
        if (due == null) {
            return message;
        }
        Map<String, String> properties = MessageProperties.parse(message.properties());
        properties.put(MessageProperties.TIMER_DELIVER_MILLIS, due);
        return SendStage.rewritten(message, message.queueId(), MessageProperties.format(properties));
    }

    /** Null for a past time, which each retry has. The timers refuse a value that is no number. */
    private @Nullable String dueMillis(String properties) {
        String due = MessageProperties.get(properties, PROPERTY);
        return due == null
                        || !config.get().get(BrokerKeys.TIMER_START_DELIVER_TIME)
                        || levels.of(properties) > 0
                        || TimerFormat.isTimed(properties, levels)
                        || (MILLIS.matcher(due).matches() && Long.parseLong(due) <= clock.wallMillis())
                ? null
                : due;
    }
}
