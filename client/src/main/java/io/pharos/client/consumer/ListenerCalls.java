package io.pharos.client.consumer;

import io.pharos.base.Scheduler;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Postponed;
import io.pharos.client.internal.QueuedCall;
import io.pharos.client.internal.tracing.CallScope;
import io.pharos.client.internal.tracing.Observer;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What pull and pop listeners share: calling the listener, with its timeout, traces, metrics and error handler. Thread-safe. */
final class ListenerCalls {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerCalls.class);
    private static final Duration WATCHDOG_PERIOD = Duration.ofMillis(100);

    /** The delay of another call after the listener's executor has rejected one. */
    private static final Duration REJECTION_DELAY = Duration.ofMillis(100);

    /** An executor may discard work silently. After this wait, the messages get another call. */
    private static final Duration MAX_QUEUED_TIME = Duration.ofMinutes(15);

    final ListenerSpec spec;
    final OpenCallLimit limit;

    private final ClientContext client;
    private final ConsumerSettings settings;
    private final String groupName;
    private final Observer observer;
    private final LogLimiter failures;

    /** The calls without an outcome. Empty unless there is a timeout. */
    private final Set<Call> open = ConcurrentHashMap.newKeySet();

    /** Orders the starts and returns of manual calls. */
    private final AtomicLong events = new AtomicLong();

    /** The earliest start among the calls that the listener has acknowledged or failed since the watchdog last ran. */
    private final AtomicLong progress = new AtomicLong(Long.MAX_VALUE);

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
        limit = new OpenCallLimit(spec, WATCHDOG_PERIOD);
        this.observer = observer;
        groupName = client.namespace().unwrap(settings.group());
        failures = new LogLimiter(client.clock(), "listener failures", Duration.ofSeconds(10), 10);
    }

    void start() {
        Duration timeout = spec.timeout();
        if (timeout != null) {
            watchdog = client.scheduler().every(WATCHDOG_PERIOD, () -> {
                long now = client.clock().monotonicNanos();
                if (limit.tick(open.stream().filter(Call::isIdle).count())) {
                    LOG.info(
                            "listener holds its calls, limit raised group=[{}] maxUnacknowledged=[{}]",
                            settings.group(),
                            limit.value());
                    // The open calls have waited for the client, so their time starts anew.
                    progress.set(0);
                }
                long earliestEnded = progress.getAndSet(Long.MAX_VALUE);
                open.stream()
                        .filter(call -> call.isOverdue(now, earliestEnded, timeout))
                        .forEach(Call::expire);
            });
        }
    }

    /** Later acknowledgments have no effect. */
    void close() {
        closed = true;
        watchdog.cancel();
    }

    /** The messages of one call must have equal marks, which its sends inherit. */
    Map<String, String> marksOf(ReceivedMessage message) {
        return observer.marksOf(message);
    }

    Call newCall(List<ReceivedMessage> messages, Caller caller) {
        return new Call(messages, caller);
    }

    /** What a {@link QueuedCall} has reported. */
    private enum Work {
        UNKNOWN,
        QUEUED,
        STARTED,
        RETURNED
    }

    /** One call of the listener. Its outcome is reported once: by {@link #run}, or else to the caller. */
    final class Call implements Acknowledgment, QueuedCall {
        private final List<ReceivedMessage> messages;
        private final Caller caller;
        private final long startNanos = client.clock().monotonicNanos();

        private final long startEvent = spec.isManual() ? events.incrementAndGet() : 0;
        private long returnEvent;

        /** From when the timeout counts. */
        private long timedNanos = startNanos;

        private Work work = Work.UNKNOWN;

        private volatile CallScope scope = CallScope.NONE;

        /** The thread that has started queued work. */
        private @Nullable Thread workThread;

        /** Null once the listener has returned. */
        private @Nullable Thread thread = Thread.currentThread();

        private @Nullable Throwable failure;
        private boolean settled;
        private boolean reported;

        /** Whether the failure is a timeout or a refusal, which the error handler does not see. */
        private volatile boolean failedByClient;

        /** Whether the work has never begun, so that the failure is not that of the messages. */
        private volatile boolean hasNotRun;

        private Call(List<ReceivedMessage> messages, Caller caller) {
            this.messages = messages;
            this.caller = caller;
        }

        /** Calls the listener on the thread that has created this object. Returns whether to {@link #finish} it now. */
        boolean run() {
            if (spec.timeout() != null) {
                open.add(this);
            }
            scope = CallScope.start(observer, settings.group(), messages);
            Throwable thrown = null;
            Observer.Scope entered = scope.enter();
            try (entered) {
                spec.listener().onMessages(messages, this);
            } catch (Throwable any) {
                thrown = any;
            }
            boolean isReady;
            Throwable outcome;
            synchronized (this) {
                thread = null;
                returnEvent = spec.isManual() ? events.incrementAndGet() : 0;
                hasNotRun |= failure == null && spec.isManual() && thrown instanceof RejectedExecutionException;
                settled |= thrown != null || !spec.isManual();
                // Also after an acknowledgment, because a transaction around the listener commits only as it returns.
                if (failure == null) {
                    failure = thrown;
                }
                outcome = failure;
                isReady = !hasNotRun && claimOutcome();
            }
            if (hasNotRun) {
                Scheduler.Cancellation unused = client.scheduler().schedule(REJECTION_DELAY, this::reportLate);
            }
            // An interrupt that was meant for the listener must not cancel the acknowledgment, or hit the next call.
            Thread.interrupted();
            scope.end(thrown != null ? thrown : outcome);
            return isReady;
        }

        private void reportLate() {
            synchronized (this) {
                if (!claimOutcome()) {
                    return;
                }
            }
            caller.settled(this);
        }

        @Override
        public synchronized void queued() {
            work = Work.QUEUED;
        }

        @Override
        public synchronized boolean started() {
            work = Work.STARTED;
            workThread = Thread.currentThread();
            timedNanos = client.clock().monotonicNanos();
            return !reported && !closed && failure == null;
        }

        @Override
        public Observer.Scope enter() {
            Observer.Scope entered = scope.enter();
            return () -> {
                entered.close();
                synchronized (this) {
                    work = Work.RETURNED;
                    workThread = null;
                }
            };
        }

        private synchronized boolean isIdle() {
            return thread == null && !settled && (work == Work.UNKNOWN || work == Work.RETURNED);
        }

        /**
         * Work that the listener has passed on may be waiting for that of earlier calls, so its time starts anew whenever one
         * of those ends. They are finite, so a forgotten acknowledgment still times out.
         */
        private synchronized boolean isOverdue(long nowNanos, long earliestEnded, Duration timeout) {
            if (work != Work.STARTED && thread == null && earliestEnded < returnEvent) {
                timedNanos = nowNanos;
            }
            long limitNanos = Math.max(timeout.toNanos(), work == Work.QUEUED ? MAX_QUEUED_TIME.toNanos() : 0);
            return nowNanos - timedNanos >= limitNanos;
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
                progress.accumulateAndGet(startEvent, Math::min);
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
                    hasNotRun = work == Work.QUEUED;
                    failure = new TimeoutException(
                            thread != null
                                    ? "the listener timed out"
                                    : "the listener timed out: it has called neither acknowledge nor nack");
                    Thread running = workThread != null ? workThread : thread;
                    if (running != null) {
                        // Shows what the listener was waiting for.
                        failure.setStackTrace(running.getStackTrace());
                    }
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
                limit.callEnded();
            }
            return true;
        }

        /** Records the outcome, and asks the error handler. Null if the messages are acknowledged. */
        @Nullable
        Failure finish() {
            // The outcome no longer changes.
            Throwable cause = failure;
            ReceivedMessage first = messages.get(0);
            if (cause instanceof Postponed) {
                return Failure.retry(cause);
            }
            if (cause != null && hasNotRun) {
                if (failures.allows()) {
                    LOG.warn(
                            "listener's executor has not run a call, which is repeated (lower maxUnacknowledged) group=[{}]"
                                    + " reason=[{}]",
                            settings.group(),
                            cause.toString());
                }
                return Failure.uncounted(cause);
            }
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
            if (messages.size() > 1) {
                return Failure.uncounted(cause);
            }
            // After a close, the message is delivered again whatever the handler decides.
            if (failedByClient || closed) {
                return Failure.retry(cause);
            }
            Observer.Scope entered = scope.enter();
            try (entered) {
                return new Failure(cause, decide(first, cause), true);
            }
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
        return Failure.chainOf(failure)
                .anyMatch(cause -> spec.fatal().stream().anyMatch(type -> type.isInstance(cause)));
    }
}
