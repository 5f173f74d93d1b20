package io.pharos.broker.send.timer;

import io.pharos.base.Clock;
import io.pharos.broker.core.message.Send;
import io.pharos.broker.core.message.SendStage;
import io.pharos.broker.core.message.TimerFormat;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Stores a timed message that has a name. The name of a retry is only a property. */
record NamedTimerStage(NamedTimers named, Timers timers, DelayLevels levels, TimerMetrics metrics, Clock clock)
        implements SendStage {
    @Override
    public Position position() {
        return Position.DELAY;
    }

    @Override
    public List<String> properties() {
        return List.of(TimerNames.PROPERTY);
    }

    @Override
    public Message admit(Message message, TopicConfig topic, boolean isDeferred) {
        String name = nameOf(message, topic);
        String problem = name == null ? null : problem(name, message);
        if (problem != null) {
            throw new RequestFailed(ResponseCode.MESSAGE_ILLEGAL, TimedMessages.ILLEGAL + problem);
        }
        return message;
    }

    private static @Nullable String nameOf(Message message, TopicConfig topic) {
        return topic.name().startsWith(Names.RETRY)
                ? null
                : MessageProperties.get(message.properties(), TimerNames.PROPERTY);
    }

    private @Nullable String problem(String name, Message message) {
        if (!TimerFormat.isTimed(message.properties(), levels)) {
            return "a message with " + TimerNames.PROPERTY + " needs a delay or a delivery time, and no delay level";
        }
        return Timers.isCancellation(message)
                ? TimerFormat.APACHE_RECALL + " cannot have " + TimerNames.PROPERTY + "; leave out one of the two"
                : TimerNames.problem(name);
    }

    @Override
    public CompletionStage<Reply> store(List<Message> messages, Send send, Next next) {
        Message message = messages.get(0);
        String name = nameOf(message, send.topic());
        if (name == null) {
            return next.store(messages);
        }
        String topic = message.topic();
        String uniqueKey =
                Objects.requireNonNull(MessageProperties.get(message.properties(), MessageProperties.UNIQUE_KEY));
        long due = timers.dueMillisOrNow(message);
        return named.set(new TimerName(topic, name), message, due, send.waitsForStore())
                .thenApply(change -> {
                    metrics.scheduled(topic, due - clock.wallMillis());
                    if (change.hit()) {
                        metrics.replaced(topic);
                    }
                    Reply stored = send.stored(
                            change.appended(), timers.recallHandle(topic, uniqueKey, due, change.appended()));
                    if (stored.code() != ResponseCode.SUCCESS) {
                        return stored;
                    }
                    ExtFields.Builder fields = ExtFields.builder();
                    stored.ext().forEach(fields::put);
                    return Reply.ok(
                            fields.put(TimerNames.REPLACED_FIELD, change.hit()).build());
                });
    }
}
