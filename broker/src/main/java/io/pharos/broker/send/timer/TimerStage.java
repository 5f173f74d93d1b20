package io.pharos.broker.send.timer;

import io.pharos.base.Clock;
import io.pharos.broker.core.message.Send;
import io.pharos.broker.core.message.SendStage;
import io.pharos.broker.core.message.StoreResponses;
import io.pharos.broker.core.message.TimerFormat;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.store.Appended;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Stores a timed message until it is due, or cancels the one that it names. */
final class TimerStage implements SendStage {
    private final Timers timers;
    private final DelayLevels levels;
    private final TimerMetrics metrics;
    private final Clock clock;

    TimerStage(Timers timers, DelayLevels levels, TimerMetrics metrics, Clock clock) {
        this.timers = timers;
        this.levels = levels;
        this.metrics = metrics;
        this.clock = clock;
    }

    @Override
    public Position position() {
        return Position.DELAY;
    }

    @Override
    public List<String> properties() {
        return List.of(TimerFormat.PROPERTY_PREFIX);
    }

    @Override
    public Deferral deferral(String properties, int sysFlag) {
        return TimerFormat.isTimed(properties, levels) ? Deferral.DELAYED : Deferral.NONE;
    }

    @Override
    public CompletionStage<Reply> store(List<Message> messages, Send send, Next next) {
        Message message = messages.get(0);
        long due = TimerFormat.isTimed(message.properties(), levels) ? timers.dueMillis(message) : 0;
        if (due == 0) {
            return next.store(messages);
        }
        String uniqueKey =
                Objects.requireNonNull(MessageProperties.get(message.properties(), MessageProperties.UNIQUE_KEY));
        return schedule(message, due, send.waitsForStore()).handle((result, failure) -> {
            Appended appended = StoreResponses.outcome(result, failure);
            return send.stored(appended, timers.recallHandle(message.topic(), uniqueKey, due, appended));
        });
    }

    private CompletableFuture<Appended> schedule(Message message, long dueMillis, boolean wait) {
        if (Timers.isCancellation(message)) {
            return timers.cancel(message, dueMillis);
        }
        CompletableFuture<Appended> stored = timers.schedule(message, dueMillis, wait);
        metrics.scheduled(message.topic(), dueMillis - clock.wallMillis());
        return stored;
    }
}
