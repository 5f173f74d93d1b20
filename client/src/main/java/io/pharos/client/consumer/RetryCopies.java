package io.pharos.client.consumer;

import io.pharos.client.internal.ClientProperties;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.pause.GroupPause;
import io.pharos.protocol.internal.retry.FailureCause;
import io.pharos.protocol.internal.retry.RetryDelays;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import io.pharos.protocol.route.Names;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds the copies that a consumer sends to its group's retry topic when a send-back cannot serve: a send-back cannot
 * add a failure cause or an exact delay, and cannot name a member of a batch that Apache RocketMQ has stored. The broker stores a copy with
 * no retries left as a dead letter. Groups and topics are wire names.
 */
final class RetryCopies {
    private static final int MAX_NESTED_CAUSES = 8;

    /** They describe an earlier send or delivery, and would make the broker hold or redirect the copy. */
    private static final List<String> DROPPED_PROPERTIES = List.of(
            ClientProperties.REMAINING_DELAY,
            MessageProperties.DELAY,
            MessageProperties.HALF,
            MessageProperties.POP_RECEIPT,
            MessageProperties.REAL_TOPIC,
            MessageProperties.REAL_QUEUE);

    private RetryCopies() {}

    static SendMessage deadLetter(String group, String topic, PulledMessage message, @Nullable Throwable cause) {
        Map<String, String> added = cause == null ? Map.of() : Map.of(ReceivedMessage.FAILURE_CAUSE, describe(cause));
        return copy(group, topic, message, added, message.retries() + 1, message.retries());
    }

    /** A dead letter that the application has asked for, which even a paused group gets. */
    static SendMessage requestedDeadLetter(
            String group, String topic, PulledMessage message, @Nullable Throwable cause) {
        SendMessage letter = deadLetter(group, topic, message, cause);
        return new SendMessage(
                letter.form(),
                GroupPause.REQUESTED_LETTERS,
                letter.topic(),
                letter.defaultTopic(),
                letter.defaultTopicQueues(),
                letter.queueId(),
                letter.sysFlag(),
                letter.bornMillis(),
                letter.flag(),
                letter.properties(),
                letter.reconsumeTimes(),
                letter.unitMode(),
                letter.maxReconsumeTimes(),
                letter.batch(),
                letter.body());
    }

    /** A delay level of 0 increases the delay with each retry. */
    static SendMessage retry(String group, String topic, PulledMessage message, int delayLevel, int maxRetries) {
        int level = delayLevel > 0 ? delayLevel : RetryDelays.FIRST_LEVEL + message.retries();
        return copy(
                group,
                topic,
                message,
                Map.of(MessageProperties.DELAY, Integer.toString(level)),
                message.retries() + 1,
                maxRetries);
    }

    /** {@code rest} is the delay that follows the timer, and {@code retries} is the count of the copy. */
    static SendMessage timedRetry(
            String group, String topic, PulledMessage message, Duration timer, Duration rest, int retries) {
        Map<String, String> added = new HashMap<>();
        added.put(MessageProperties.TIMER_DELAY_MILLIS, Long.toString(timer.toMillis()));
        if (rest.toMillis() > 0) {
            added.put(ClientProperties.REMAINING_DELAY, Long.toString(rest.toMillis()));
        }
        return copy(group, topic, message, added, retries, Integer.MAX_VALUE);
    }

    /** The {@code rest} of a {@link #timedRetry}; zero for any other message. */
    static Duration remainingDelay(PulledMessage message) {
        return message.property(ClientProperties.REMAINING_DELAY)
                .filter(millis -> millis.matches("[0-9]{1,11}"))
                .map(millis -> Duration.ofMillis(Long.parseLong(millis)))
                .orElse(Duration.ZERO);
    }

    private static SendMessage copy(
            String group, String topic, PulledMessage message, Map<String, String> added, int retries, int maxRetries) {
        MessageRecord record = message.ownRecord();
        Map<String, String> properties = MessageProperties.parse(record.properties());
        DROPPED_PROPERTIES.forEach(properties::remove);
        MessageProperties.TIMERS.forEach(properties::remove);
        TimeToLive.carryOver(record, properties);
        properties.put(MessageProperties.RETRY_TOPIC, topic);
        properties.putIfAbsent(
                MessageProperties.ORIGIN_ID, MessageId.text(record.storeHost(), message.physicalOffset()));
        properties.put(MessageProperties.WAIT, "true");
        if (added.containsKey(MessageProperties.TIMER_DELAY_MILLIS)) {
            // It tells brokers that the message has already waited.
            properties.remove(MessageProperties.TIMER_DUE);
        }
        properties.putAll(added);
        return new SendMessage(
                SendMessage.Form.SHORT,
                group,
                Names.RETRY + group,
                "TBW102",
                1,
                0,
                record.sysFlag() & (SysFlag.COMPRESSED | SysFlag.COMPRESSION),
                record.bornMillis(),
                record.flag(),
                MessageProperties.format(properties),
                retries,
                false,
                maxRetries,
                false,
                record.body());
    }

    /** One line, without the control characters that separate properties. */
    static String describe(Throwable failure) {
        StringBuilder text = new StringBuilder(failure.toString());
        Throwable cause = failure.getCause();
        for (int depth = 0; cause != null && depth < MAX_NESTED_CAUSES; depth++, cause = cause.getCause()) {
            boolean isNew = cause.getMessage() == null || text.indexOf(cause.getMessage()) < 0;
            // A requested delay explains nothing, and would give each failure a cause of its own.
            if (isNew && !(cause instanceof RetryAfterException)) {
                text.append("; caused by ").append(cause);
            }
        }
        return FailureCause.of(text.toString());
    }
}
