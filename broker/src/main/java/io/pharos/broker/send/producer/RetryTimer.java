package io.pharos.broker.send.producer;

import io.pharos.protocol.message.Message;
import io.pharos.store.Appended;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Stores a retry until an exact time, which a delay level cannot express. */
@FunctionalInterface
public interface RetryTimer {
    RetryTimer NONE = (retry, delay) -> null;

    /** Completes as a durable append does. Null if the broker cannot keep such a timer now. */
    @Nullable
    CompletableFuture<Appended> trySchedule(Message retry, Duration delay);
}
