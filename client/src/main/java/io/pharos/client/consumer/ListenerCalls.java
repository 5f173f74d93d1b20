package io.pharos.client.consumer;

import io.pharos.base.Scheduler;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.tracing.Observer;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What pull and pop listeners share: calling the listener, with its timeout, traces, metrics and error handler. Thread-safe. */
final class ListenerCalls {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerCalls.class);
    private static final Duration WATCHDOG_PERIOD = Duration.ofMillis(100);
    private static final int MAX_NESTED_CAUSES = 16;

    final ListenerSpec spec;

    private final ClientContext client;
    private final ConsumerSettings settings;
    private final String groupName;
    private final Observer observer;
    private final LogLimiter failures;

    /** The calls without an outcome. Empty unless there is a timeout. */
    private final Set<Call> open = ConcurrentHashMap.newKeySet();

    private volatile Scheduler.Cancellation watchdog = () -> {};
    private volatile boolean closed;

    /** Starts calls. Its methods must not block. */
    interface Caller {
        /** The call has timed out, and still occupies its thread. */
        void stuck();

        /** The call has its outcome, and {@link Call#run} does not report it. */
        void settled(Call call);
    }

    ListenerCalls(ClientContext client, ConsumerSettings settings, ListenerSpec spec, Observer observer) {
        this.client = client;
        this.settings = settings;
        this.spec = spec;
        this.observer = observer;
        groupName = client.namespace().unwrap(settings.group());
        failures = new LogLimiter(client.clock(), "listener failures", Duration.ofSeconds(10), 10);
    }

    void start() {
        Duration timeout = spec.timeout();
        if (timeout != null) {
            watchdog = client.scheduler().every(WATCHDOG_PERIOD, () -> {
                long now = client.clock().monotonicNanos();
                open.stream()
                        .filter(call -> now - call.startNanos >= timeout.toNanos())
                        .forEach(Call::expire);
            });
        }
    }

    /** Later acknowledgments have no effect. */
    void close() {
        closed = true;
        watchdog.cancel();
    }

    Call newCall(List<ReceivedMessage> messages, Caller caller) {
        return new Call(messages, caller);
    }

    /** One call of the listener. Its outcome is reported once: by {@link #run}, or else to the caller. */
    final class Call implements Acknowledgment {
        private final List<ReceivedMessage> messages;
        private final Caller caller;
        private final long startNanos = client.clock().monotonicNanos();

        /** Null once the listener has returned. */
        private @Nullable Thread thread = Thread.currentThread();

        private @Nullable Throwable failure;
        private boolean settled;
        private boolean reported;

        /** Whether the failure is a timeout or a refusal, which the error handler does not see. */
        private volatile boolean failedByClient;

        private Call(List<ReceivedMessage> messages, Caller caller) {
            this.messages = messages;
            this.caller = caller;
        }

        /** Calls the listener on the thread that has created this object. Returns whether to {@link #finish} it now. */
        boolean run() {
            if (spec.timeout() != null) {
                open.add(this);
            }
            Observer.Processing[] observed = new Observer.Processing[messages.size()];
            for (int i = 0; i < observed.length; i++) {
                observed[i] = observer.processing(settings.group(), messages.get(i));
            }
            Throwable thrown = null;
            try {
                spec.listener().onMessages(messages, this);
            } catch (Throwable any) {
                thrown = any;
            }
            boolean isReady;
            Throwable outcome;
            synchronized (this) {
                thread = null;
                settled |= thrown != null || !spec.isManual();
                // Also after an acknowledgment, because a transaction around the listener commits only as it returns.
                if (failure == null) {
                    failure = thrown;
                }
                outcome = failure;
                isReady = claimOutcome();
            }
            // An interrupt that was meant for the listener must not cancel the acknowledgment, or hit the next call.
            Thread.interrupted();
            // Trace scopes are nested, so they end in reverse order.
            for (int i = observed.length - 1; i >= 0; i--) {
                observed[i].ended(thrown != null ? thrown : outcome);
            }
            return isReady;
        }

        /** Fails the messages instead of {@link #run}. */
        synchronized void refuse(Throwable reason) {
            failedByClient = true;
            failure = reason;
        }

        @Override
        public void acknowledge() {
            settle(null);
        }

        @Override
        public void nack(Throwable cause) {
            settle(Objects.requireNonNull(cause, "nack needs the exception that has made the messages fail"));
        }

        private void settle(@Nullable Throwable cause) {
            synchronized (this) {
                if (reported || failure != null) {
                    return;
                }
                settled = true;
                failure = cause;
                if (thread != null || closed || !claimOutcome()) {
                    return;
                }
            }
            caller.settled(this);
        }

        private void expire() {
            synchronized (this) {
                if (reported || failedByClient) {
                    return;
                }
                if (failure == null) {
                    failure = new TimeoutException(
                            thread != null
                                    ? "the listener timed out"
                                    : "the listener timed out: it has called neither acknowledge nor nack");
                }
                settled = true;
                failedByClient = true;
                if (thread != null) {
                    thread.interrupt();
                    caller.stuck();
                }
                // An ordered queue must not have two calls at once, so its retry waits for this one.
                if ((thread != null && settings.mode() == ConsumerSettings.Mode.ORDERED) || !claimOutcome()) {
                    return;
                }
            }
            caller.settled(this);
        }

        private boolean claimOutcome() {
            if (!settled || reported) {
                return false;
            }
            reported = true;
            if (spec.timeout() != null) {
                open.remove(this);
            }
            return true;
        }

        /** Records the outcome, and asks the error handler. Null if the messages are acknowledged. */
        @Nullable
        Failure finish() {
            // The outcome no longer changes.
            Throwable cause = failure;
            ReceivedMessage first = messages.get(0);
            client.metrics()
                    .processed(
                            groupName,
                            first.topic(),
                            cause == null,
                            client.clock().monotonicNanos() - startNanos);
            if (cause == null) {
                return null;
            }
            if (failures.allows()) {
                LOG.warn(
                        "listener failed group=[{}] message=[{}] retries=[{}]",
                        settings.group(),
                        this,
                        first.retries(),
                        cause);
            }
            // After a close, the message is delivered again whatever the handler decides.
            return failedByClient || closed || messages.size() > 1
                    ? Failure.retry(cause)
                    : new Failure(cause, decide(first, cause));
        }

        @Override
        public String toString() {
            return (messages.size() == 1 ? "" : "batch of " + messages.size() + " from ") + messages.get(0);
        }
    }

    private ListenerErrorHandler.Action decide(ReceivedMessage message, Throwable cause) {
        ListenerErrorHandler handler = spec.errorHandler();
        ListenerErrorHandler.Action action = ListenerErrorHandler.Action.RETRY;
        try {
            if (handler != null) {
                action = Objects.requireNonNull(handler.handle(message, cause), "the error handler returned null");
            }
        } catch (Throwable thrown) {
            if (failures.allows()) {
                LOG.warn("error handler failed group=[{}] message=[{}]", settings.group(), message, thrown);
            }
        }
        return action == ListenerErrorHandler.Action.RETRY && isFatal(cause)
                ? ListenerErrorHandler.Action.DEAD_LETTER
                : action;
    }

    private boolean isFatal(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_NESTED_CAUSES)
                .anyMatch(cause -> spec.fatal().stream().anyMatch(type -> type.isInstance(cause)));
    }
}
