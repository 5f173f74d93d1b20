package io.pharos.client.producer;

import io.pharos.base.Scheduler;
import io.pharos.client.error.BrokerException;
import io.pharos.client.error.PharosException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Futures;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.producer.TransactionChecker.Outcome;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the outcomes of a producer's transactions to the brokers, in the order of their keys, and finds out those that are
 * in doubt. Whatever it gives up is left to the brokers' checks. Thread-safe.
 */
final class TransactionDecisions {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionDecisions.class);

    /** Short, because the caller may hold a database connection that the check of an earlier transaction needs. */
    private static final Duration TURN_WAIT = Duration.ofSeconds(2);

    /** A checker that never decides must not block a key for good. By default, brokers give up after 7.5 minutes. */
    private static final Duration MAX_TURN_TIME = Duration.ofMinutes(10);

    /** Brokers accept a late commit for as long as they retain the half message, by default 3 days. */
    private static final Duration MAX_REPEAT_TIME = Duration.ofDays(3);

    private static final int MAX_REPEATING = 10_000;
    private static final int MAX_ADOPTED_BYTES = 32 << 20;
    private static final Duration FIRST_DELAY = Duration.ofMillis(50);
    private static final Duration MAX_REQUEST_DELAY = Duration.ofSeconds(1);
    private static final Duration MAX_CHECK_DELAY = Duration.ofSeconds(10);

    private final ClientContext context;
    private final TransactionChecks checks;
    private final CommitOrder order = new CommitOrder();
    private final Semaphore repeating = new Semaphore(MAX_REPEATING);
    private final Semaphore adoptedBytes = new Semaphore(MAX_ADOPTED_BYTES);

    /** Only the thread of the checks adds to it. */
    private final Set<String> adopted = ConcurrentHashMap.newKeySet();

    private final LogLimiter warnings;
    private volatile boolean closed;

    TransactionDecisions(ClientContext context, TransactionChecks checks) {
        this.context = context;
        this.checks = checks;
        warnings = new LogLimiter(context.clock(), "unconfirmed transactions", Duration.ofSeconds(10), 10);
    }

    /** {@code request} sends a commit or a rollback once. */
    Pending open(String id, Message message, Function<Boolean, CompletableFuture<?>> request) {
        return new Pending(id, CommitOrder.Key.of(message), request);
    }

    /**
     * Keeps asking about a transaction whose check has thrown. Its database may stay down for longer than the broker checks,
     * and its own producer may be gone.
     */
    void adopt(ReceivedMessage half, Function<Boolean, CompletableFuture<?>> request) {
        String id = half.messageId();
        int bytes = half.storedBody().remaining() + MessageProperties.MAX_BYTES;
        if (adopted.contains(id) || !adoptedBytes.tryAcquire(bytes)) {
            return;
        }
        adopted.add(id);
        Pending pending = new Pending(id, null, request);
        var unused = pending.finished.thenRun(() -> {
            adopted.remove(id);
            adoptedBytes.release(bytes);
        });
        pending.repeat(MAX_REQUEST_DELAY, () -> pending.check(() -> half, pending.queueUp(), MAX_REQUEST_DELAY));
    }

    /** Waits until an ordinary send of the message would overtake no commit. */
    void awaitCommitsBefore(Message message, Duration timeout) {
        if (!await(order.before(message), timeout)) {
            throw new UnavailableException(
                    "the message was not sent, because it would overtake a transaction of its ordering key whose outcome"
                            + " is not confirmed; check the database and the broker, and send it again",
                    null);
        }
    }

    /** Gives the commits that wait for their turn a moment, because a successor of this producer would overtake them. */
    void close() {
        order.drained()
                .completeOnTimeout(null, TURN_WAIT.toNanos(), TimeUnit.NANOSECONDS)
                .join();
        closed = true;
    }

    private static boolean await(CompletableFuture<?> event, Duration timeout) {
        return event.isDone()
                || Futures.join(event.thenApply(done -> true)
                        .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS));
    }

    private static boolean isTemporary(PharosException failure) {
        return SendFailure.of(failure, 1) == SendFailure.TRANSIENT
                || (failure instanceof BrokerException refusal && refusal.code() == ResponseCode.SLAVE_NOT_AVAILABLE);
    }

    /** The outcome of one transaction, until the broker has it. */
    final class Pending {
        private final String id;
        private final CommitOrder.@Nullable Key key;
        private final Function<Boolean, CompletableFuture<?>> request;
        private final long openedNanos = context.clock().monotonicNanos();
        private final CompletableFuture<Void> finished = new CompletableFuture<>();
        private CommitOrder.@Nullable Turn turn;
        private boolean repeats;

        private Pending(String id, CommitOrder.@Nullable Key key, Function<Boolean, CompletableFuture<?>> request) {
            this.id = id;
            this.key = key;
            this.request = request;
        }

        boolean isOrdered() {
            return key != null;
        }

        /** Null for a message without an ordering key. */
        synchronized CommitOrder.@Nullable Turn takeTurn() {
            if (key != null && turn == null && !closed) {
                CommitOrder.Turn taken = order.takeTurn(key);
                turn = taken;
                Scheduler.Cancellation limit = context.scheduler().schedule(MAX_TURN_TIME, () -> {
                    warn("transaction has no outcome, later messages of its ordering key overtake it", "timeout");
                    taken.released.complete(null);
                });
                var unused = finished.thenRun(() -> {
                    limit.cancel();
                    taken.released.complete(null);
                });
            }
            return turn;
        }

        /** The local transaction has ended. The future completes when the message may be committed. */
        private CompletableFuture<Void> queueUp() {
            CommitOrder.Turn own = takeTurn();
            if (own == null) {
                return CompletableFuture.completedFuture(null);
            }
            own.holdSends();
            return own.reached;
        }

        /** Waits for the first attempt. Only an ordered commit is repeated; a check serves the others as well. */
        void commit() {
            CompletableFuture<Void> reached = queueUp();
            CompletableFuture<?> response = reached.thenCompose(done -> send(true, isOrdered(), FIRST_DELAY));
            if (!await(reached, TURN_WAIT)) {
                throw new UnavailableException(
                        "the commit of " + id + " waits for an earlier transaction of its ordering key; the producer"
                                + " completes it in the background",
                        null);
            }
            Object unused = Futures.join(response);
        }

        void rollback() {
            finish();
            Object unused = Futures.join(request.apply(false));
        }

        /** Asks the checker until it knows the outcome, and sends that. */
        void resolve(Supplier<ReceivedMessage> half) {
            check(half, queueUp(), FIRST_DELAY);
        }

        private void check(Supplier<ReceivedMessage> half, CompletableFuture<Void> reached, Duration delay) {
            var unused = checks.ask(half).thenAccept(outcome -> {
                if (outcome == Outcome.UNKNOWN) {
                    repeat(delay, () -> check(half, reached, doubled(delay, MAX_CHECK_DELAY)));
                } else if (outcome == Outcome.COMMIT) {
                    var unusedCommit = reached.thenCompose(done -> send(true, true, FIRST_DELAY));
                } else {
                    var unusedRollback = send(false, true, FIRST_DELAY);
                }
            });
        }

        /** Returns the first attempt. */
        private CompletableFuture<?> send(boolean commit, boolean insists, Duration delay) {
            return CompletableFuture.completedFuture(commit)
                    .thenCompose(request::apply)
                    .whenComplete((done, failure) -> {
                        if (failure != null && insists && isTemporary(Futures.typed(failure))) {
                            repeat(delay, () -> {
                                var unused = send(commit, true, doubled(delay, MAX_REQUEST_DELAY));
                            });
                            return;
                        }
                        if (failure != null && insists) {
                            warn(
                                    "transaction outcome refused",
                                    String.valueOf(Futures.typed(failure).getMessage()));
                        }
                        finish();
                    });
        }

        private void repeat(Duration delay, Runnable attempt) {
            if (closed) {
                finish();
            } else if (context.clock().monotonicNanos() - openedNanos > MAX_REPEAT_TIME.toNanos() || !mayRepeat()) {
                warn("transaction left to the broker's checks", "too old, or too many are unconfirmed");
                finish();
            } else {
                Scheduler.Cancellation unused = context.scheduler().schedule(delay, attempt);
            }
        }

        private synchronized boolean mayRepeat() {
            if (!repeats && repeating.tryAcquire()) {
                repeats = true;
                var unused = finished.thenRun(repeating::release);
            }
            return repeats;
        }

        /** Releases the turn, and lets the checker answer the broker's checks. */
        void finish() {
            checks.ended(id);
            finished.complete(null);
        }

        private void warn(String event, String reason) {
            if (warnings.allows()) {
                LOG.warn("{} id=[{}] reason=[{}]", event, id, reason);
            }
        }
    }

    private static Duration doubled(Duration delay, Duration max) {
        Duration next = delay.multipliedBy(2);
        return next.compareTo(max) < 0 ? next : max;
    }
}
