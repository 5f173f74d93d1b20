package io.pharos.broker.send.transaction;

import io.pharos.base.Clock;
import io.pharos.broker.core.memory.TableLimit;
import io.pharos.broker.core.message.StoreResponses;
import io.pharos.broker.core.message.TimerFormat;
import io.pharos.broker.core.message.TransactionFormat;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.broker.state.topic.Parking;
import io.pharos.broker.storage.store.MessageLookup;
import io.pharos.broker.storage.store.MessageLookup.Scope;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.extension.ListTransactions;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.Appended;
import io.pharos.store.KeyQuery;
import io.pharos.store.MessageStore;
import io.pharos.store.StoreRefused;
import io.pharos.store.queue.Cutoff;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and ends transactions. The first decision holds, and a discard is not a decision. Thread-safe, and safe to call on an event
 * loop. Refusals are {@link RequestFailed}, thrown or in the result.
 */
final class Transactions {
    private static final Logger LOG = LoggerFactory.getLogger(Transactions.class);
    private static final int PAGE_SIZE = 1_000;

    /** The average that the limit on open transactions allows for their texts. An id of 32 characters uses half. */
    private static final int NAME_BYTES_PER_TRANSACTION = 128;

    private static final int CONFIRM_TIMEOUT_SECONDS = 3;

    private final TransactionTable table;
    private final DiscardedTransactions discarded;
    private final Parking parking;
    private final MessageStore store;
    private final StateWriter state;
    private final Context context;
    private final TableLimit openLimit;
    private final TableLimit nameLimit;

    /** Decisions that could not be stored yet. They are usually one-way, so the producer does not repeat them. */
    private final BlockingQueue<Runnable> postponed;

    /** Receives the decisions that this broker has made. */
    @FunctionalInterface
    interface Listener {
        void ended(String topic, Decision decision, long ageMillis);
    }

    /**
     * What else transactions depend on.
     *
     * @param delays turns a committed message into a delayed or timed one, if it requests that
     * @param lookups reads half messages that are not in the page cache
     */
    record Context(
            Supplier<TransactionSettings> settings,
            UnaryOperator<Message> delays,
            Executor lookups,
            Listener listener,
            Clock clock) {}

    Transactions(
            TransactionTable table,
            DiscardedTransactions discarded,
            Parking parking,
            StateWriter state,
            Context context) {
        this.table = table;
        this.discarded = discarded;
        this.postponed =
                new LinkedBlockingQueue<>(Math.max(1, context.settings.get().maxOpen()));
        this.parking = parking;
        this.store = parking.store();
        this.state = state;
        this.context = context;
        String remedy = "end some (see 'pharos transaction list'), or give the broker more PHAROS_HEAP";
        openLimit = new TableLimit(
                new TableLimit.Description("transactions", "open transactions", remedy),
                () -> settings().maxOpen(),
                table::size,
                "topic",
                table.byTopic());
        nameLimit = new TableLimit(
                new TableLimit.Description(
                        "transaction_names", "bytes for the ids and names of open transactions", remedy),
                () -> (long) settings().maxOpen() * NAME_BYTES_PER_TRANSACTION,
                table::nameBytes,
                "topic",
                table.nameBytesByTopic());
    }

    List<TableLimit> limits() {
        return List.of(openLimit, nameLimit);
    }

    /** The number of a topic's open transactions. */
    long openIn(String topic) {
        return openLimit.usedBy(topic);
    }

    /** The age of a topic's oldest open transaction; zero if it has none. */
    Duration oldestAge(String topic) {
        List<OpenTransaction> oldest = openIn(topic) == 0
                ? List.of()
                : table.select(open -> open.half.topic().equals(topic), 0, 1);
        return oldest.isEmpty()
                ? Duration.ZERO
                : Duration.ofMillis(Math.max(
                        1, context.clock.wallMillis() - oldest.get(0).half.storeMillis()));
    }

    TransactionSettings settings() {
        return context.settings.get();
    }

    /** Transactions whose half messages it covers are discarded. */
    Cutoff maxAge() {
        return store.expiry().cutoff(settings().maxAgeMillis());
    }

    /** False while the store refuses messages, for example because the disk is full. */
    boolean canStoreDecisions() {
        return store.refusal().isEmpty();
    }

    /**
     * Raises the group to the feature level of discarded transactions.
     *
     * @throws StoreRefused if the record of the level is refused
     */
    void requireDiscardLevel() {
        state.requireLevel(discarded);
    }

    /** Stores a half message. The group is used if the message names none. */
    CompletableFuture<Appended> prepare(Message message, String producerGroup, boolean wait) {
        return open(HalfMessages.half(message, producerGroup), wait);
    }

    private CompletableFuture<Appended> open(Message half, boolean wait) {
        TransactionSettings settings = settings();
        if (!settings.enabled()) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    "sending transaction message is forbidden: the broker has rejectTransactionMessage=true");
        }
        String topic = String.valueOf(MessageProperties.get(half.properties(), MessageProperties.REAL_TOPIC));
        openLimit.require(topic, 1, ResponseCode.SERVICE_NOT_AVAILABLE);
        nameLimit.require(topic, 1, ResponseCode.SERVICE_NOT_AVAILABLE);
        return state.appendUnapplied(half, wait).whenComplete((appended, failure) -> {
            if (appended != null) {
                table.announce(half, appended);
            }
        });
    }

    /** Whether the half message at a commit log offset has no applied decision. */
    boolean isOpen(long physicalOffset) {
        return table.find(physicalOffset, null) != null;
    }

    /** Whether the half message at a commit log offset still waits for its decision. */
    boolean isUndecided(long physicalOffset) {
        OpenTransaction open = table.find(physicalOffset, null);
        return open != null && open.claim.get() == null;
    }

    /** Whether a half message is known to be rolled back. A discarded one may still commit. May read from the disk. */
    boolean isRolledBack(MessageRecord half) {
        OpenTransaction open = table.find(half.physicalOffset(), null);
        if (open != null) {
            OpenTransaction.Claim claim = open.claim.get();
            return claim != null && claim.decision() == Decision.ROLLBACK;
        }
        String id = MessageProperties.get(half.properties(), MessageProperties.UNIQUE_KEY);
        String topic = MessageProperties.get(half.properties(), MessageProperties.REAL_TOPIC);
        if (id == null || topic == null) {
            return false;
        }
        TransactionTable.Ended ended = table.ended(id);
        if (ended != null && ended.decision() != Decision.DISCARD) {
            return ended.decision() == Decision.ROLLBACK;
        }
        // The decision is no longer in memory, but a commit has left its message in the key index.
        return discarded.isDecided(half.queueOffset())
                && store.settings().keyIndex().enabled()
                && Stream.of(topic, TimerFormat.TOPIC, DelayLevels.TOPIC)
                        .map(stored -> store.find(KeyQuery.of(stored, id, 1)))
                        .allMatch(found -> found.messages().isEmpty() && found.unsearchedToMillis() < 0);
    }

    /** Ends the transaction that a producer names by its offsets. {@code checkTopic} throws unless the producer may send to it. */
    CompletionStage<@Nullable Void> end(EndTransaction request, Consumer<String> checkTopic) {
        StoreResponses.checkMaster(store);
        if (request.decision() == 0) {
            return CompletableFuture.completedFuture(null);
        }
        Decision decision = request.decision() == SysFlag.COMMIT ? Decision.COMMIT : Decision.ROLLBACK;
        OpenTransaction open = table.find(request.physicalOffset(), request.messageId());
        if (open == null) {
            return decideLate(
                    request.physicalOffset(),
                    request.messageId(),
                    decision,
                    ResponseCode.SYSTEM_ERROR,
                    half -> checkOwner(half, request, checkTopic));
        }
        checkOwner(open.half, request, checkTopic);
        if (!open.half.isReappended() && open.half.queueOffset() != request.queueOffset()) {
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, "The transaction state table offset wrong");
        }
        return decide(open, decision);
    }

    /** Ends a transaction for an operator. Code 22 means that it is not open. */
    CompletionStage<@Nullable Void> resolve(String id, Decision decision) {
        StoreResponses.checkMaster(store);
        OpenTransaction open = table.find(id);
        if (open != null) {
            return decide(open, decision);
        }
        TransactionTable.Ended ended = table.ended(id);
        long offset = ended == null ? -1 : ended.half().physicalOffset();
        return decideLate(offset, id, decision, ResponseCode.QUERY_NOT_FOUND, half -> {});
    }

    private static void checkOwner(Half half, EndTransaction request, Consumer<String> checkTopic) {
        checkTopic.accept(half.topic());
        if (!half.group().equals(request.producerGroup())) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "The producer group wrong: the transaction does not belong to group "
                            + Quoted.bounded(request.producerGroup()));
        }
    }

    /** Handles a decision on a transaction that is not open. It counts if the transaction was only discarded. */
    private CompletionStage<@Nullable Void> decideLate(
            long physicalOffset, String id, Decision decision, int unknownCode, Consumer<Half> check) {
        if (physicalOffset < 0 || discarded.isEmpty()) {
            return repeated(id, decision, unknownCode, check);
        }
        Supplier<CompletionStage<@Nullable Void>> lookUp = () -> {
            OpenTransaction late = findDiscarded(physicalOffset, check);
            return late == null ? repeated(id, decision, unknownCode, check) : decide(late, decision);
        };
        try {
            return CompletableFuture.supplyAsync(() -> lookUpOrPostpone(lookUp), context.lookups)
                    .thenCompose(Function.identity());
        } catch (RejectedExecutionException busy) {
            throw tryPostpone(lookUp) ? notStoredYet("the broker is busy") : busy;
        }
    }

    private CompletionStage<@Nullable Void> lookUpOrPostpone(Supplier<CompletionStage<@Nullable Void>> lookUp) {
        try {
            return lookUp.get();
        } catch (UncheckedIOException failure) {
            return CompletableFuture.failedFuture(tryPostpone(lookUp) ? notStoredYet(unreadable(failure)) : failure);
        }
    }

    private boolean tryPostpone(Supplier<CompletionStage<@Nullable Void>> lookUp) {
        return postponed.offer(() -> {
            CompletionStage<?> unused = lookUpOrPostpone(lookUp);
        });
    }

    /** Reads from the disk. */
    private @Nullable OpenTransaction findDiscarded(long physicalOffset, Consumer<Half> check) {
        MessageRecord record = store.recordAt(physicalOffset).orElse(null);
        if (record == null || !record.topic().equals(TransactionFormat.HALF_TOPIC)) {
            return null;
        }
        long offset = DiscardedTransactions.originalOffset(record, record.queueOffset());
        Half half = Half.of(
                record.properties(), new Half.Position(physicalOffset, offset, offset, 0), record.storeMillis());
        check.accept(half);
        if (discarded.isDecided(offset)) {
            return discarded.reopen(half);
        }
        // An operator may have reopened it.
        OpenTransaction reopened = table.find(half.id());
        return reopened != null
                        && reopened.half.group().equals(half.group())
                        && reopened.half.topic().equals(half.topic())
                ? reopened
                : discarded.reopen(half);
    }

    private CompletionStage<@Nullable Void> repeated(
            String id, Decision decision, int unknownCode, Consumer<Half> check) {
        TransactionTable.Ended ended = table.ended(id);
        if (ended == null) {
            throw new RequestFailed(
                    unknownCode,
                    "Find prepared transaction message failed: transaction " + Quoted.bounded(id)
                            + " has ended, or was not sent to this broker");
        }
        check.accept(ended.half());
        checkSame(id, ended.decision(), decision);
        return CompletableFuture.completedFuture(null);
    }

    private static void checkSame(String id, Decision first, Decision next) {
        if (first != next) {
            throw new RequestFailed(
                    ResponseCode.ILLEGAL_OPERATION,
                    "transaction " + Quoted.bounded(id) + " is already " + first.participle()
                            + "; the first decision holds");
        }
    }

    /** Appends the decision record, unless another request was first. */
    CompletionStage<@Nullable Void> decide(OpenTransaction open, Decision decision) {
        OpenTransaction.Claim mine = new OpenTransaction.Claim(decision, new CompletableFuture<>());
        OpenTransaction.Claim first = open.claim.compareAndExchange(null, mine);
        if (first != null && first.decision() == Decision.DISCARD && decision != Decision.DISCARD) {
            return decideAfterDiscard(open, first, decision);
        }
        if (first != null) {
            checkSame(open.half.id(), first.decision(), decision);
            return first.stored();
        }
        if (open.isDiscarded) {
            table.remember(open.half, decision);
        }
        if (open.half.physicalOffset() < store.readableTo()) {
            dispatch(open, mine);
            return mine.stored();
        }
        // The send did not wait for the flush or the slaves, or gave up waiting.
        CompletableFuture<Void> confirmed = state.applied().whenComplete((done, failure) -> {
            if (failure == null) {
                dispatch(open, mine);
            } else {
                postpone(open, mine, "the broker's role has changed");
            }
        });
        CompletableFuture<Void> unused = confirmed
                .copy()
                .orTimeout(CONFIRM_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .whenComplete((done, timeout) -> {
                    if (timeout != null) {
                        mine.stored().completeExceptionally(notStoredYet("the half message is not confirmed"));
                    }
                });
        return mine.stored();
    }

    private CompletionStage<@Nullable Void> decideAfterDiscard(
            OpenTransaction open, OpenTransaction.Claim discard, Decision decision) {
        Half half = open.half;
        return discard.stored()
                .exceptionally(failure -> null)
                .thenCompose(done -> state.applied())
                .thenCompose(applied -> {
                    if (table.find(half.physicalOffset(), null) == null) {
                        return decideLate(
                                half.physicalOffset(), half.id(), decision, ResponseCode.SYSTEM_ERROR, same -> {});
                    }
                    // The discard did not reach the log.
                    open.claim.compareAndSet(discard, null);
                    return decide(open, decision);
                });
    }

    /** Appends on a thread that may read the half message. */
    private void dispatch(OpenTransaction open, OpenTransaction.Claim claim) {
        if (claim.decision() == Decision.ROLLBACK || store.isInMemory(open.half.physicalOffset())) {
            append(open, claim);
            return;
        }
        try {
            context.lookups.execute(() -> append(open, claim));
        } catch (RejectedExecutionException busy) {
            postpone(open, claim, "the broker is busy");
        }
    }

    private void append(OpenTransaction open, OpenTransaction.Claim claim) {
        if (!claim.equals(open.claim.get())) {
            claim.stored().completeExceptionally(notStoredYet("the broker's role has changed"));
            return;
        }
        try {
            Message record = recordFor(open, claim.decision());
            long offset = open.half.queueOffset();
            CompletableFuture<Appended> stored = record == null && open.isDiscarded
                    ? state.commit(discarded, DiscardedTransactions.rollback(offset))
                    : state.appendUnapplied(record == null ? op(List.of(offset)) : record, true);
            // If the append fails later, the claim stays, because the record may still be applied.
            CompletableFuture<?> unused =
                    stored.whenComplete((appended, failure) -> finish(open.half, claim, record == null, appended));
        } catch (StoreRefused refused) {
            if (refused.reason() == StoreRefused.Reason.ILLEGAL) {
                release(open, claim, StoreResponses.of(refused));
            } else {
                postpone(open, claim, String.valueOf(refused.getMessage()));
            }
        } catch (UncheckedIOException unreadable) {
            postpone(open, claim, unreadable(unreadable));
        } catch (RuntimeException failure) {
            release(open, claim, failure);
        }
    }

    /** Keeps the claim, so that the decision holds until its record can be appended. */
    private void postpone(OpenTransaction open, OpenTransaction.Claim claim, String reason) {
        boolean isKept = claim.decision() != Decision.DISCARD && postponed.offer(() -> append(open, claim));
        if (isKept) {
            claim.stored().completeExceptionally(notStoredYet(reason));
        } else {
            release(open, claim, new RequestFailed(ResponseCode.SERVICE_NOT_AVAILABLE, reason));
        }
    }

    private static String unreadable(UncheckedIOException failure) {
        return "the half message cannot be read: " + failure.getMessage();
    }

    private static RequestFailed notStoredYet(String reason) {
        return new RequestFailed(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                "the decision is not stored yet: " + reason + "; the broker keeps trying while it is the master");
    }

    /** Tries each postponed decision once. Reads from the disk. */
    void retryPostponed() {
        List<Runnable> batch = new ArrayList<>();
        postponed.drainTo(batch);
        for (Runnable decision : batch) {
            try {
                decision.run();
            } catch (RuntimeException failure) {
                LOG.warn("postponed transaction decision refused reason=[{}]", failure.getMessage());
            }
        }
    }

    /** Drops the claims of an earlier mastership. Their records are applied or truncated by now. */
    void releaseAll() {
        postponed.clear();
        discarded.releaseAll();
        table.select(open -> true, 0, Integer.MAX_VALUE).forEach(open -> open.claim.set(null));
    }

    private static void release(OpenTransaction open, OpenTransaction.Claim claim, RuntimeException failure) {
        open.claim.compareAndSet(claim, null);
        claim.stored().completeExceptionally(failure);
    }

    private void finish(Half half, OpenTransaction.Claim claim, boolean dropped, @Nullable Appended appended) {
        if (dropped && claim.decision() != Decision.ROLLBACK) {
            String reason = "its half message is corrupt or expired, or its topic was deleted";
            LOG.error(
                    "transaction rolled back id=[{}] topic=[{}] reason=[{}]",
                    Quoted.bounded(half.id()),
                    Quoted.bounded(half.topic()),
                    reason);
            claim.stored()
                    .completeExceptionally(
                            new RequestFailed(ResponseCode.SYSTEM_ERROR, "the transaction was rolled back: " + reason));
            return;
        }
        if (appended != null) {
            context.listener.ended(half.topic(), claim.decision(), context.clock.wallMillis() - half.storeMillis());
        }
        int code = appended == null ? ResponseCode.SERVICE_NOT_AVAILABLE : StoreResponses.codeOf(appended);
        if (code == ResponseCode.SUCCESS) {
            claim.stored().complete(null);
        } else {
            claim.stored()
                    .completeExceptionally(
                            new RequestFailed(
                                    code,
                                    "the decision was not flushed or replicated in time; if it is lost, the broker checks the transaction again"));
        }
    }

    /** Null if an op record ends the transaction. */
    private @Nullable Message recordFor(OpenTransaction open, Decision decision) {
        MessageRecord half = decision == Decision.ROLLBACK ? null : read(open.half);
        if (half == null) {
            return null;
        }
        if (decision == Decision.DISCARD) {
            return HalfMessages.discarded(half, open.checks.count());
        }
        Map<String, String> properties = Parking.properties(half);
        properties.remove(MessageProperties.HALF);
        if (open.isDiscarded) {
            properties.put(HalfMessages.ORIGINAL_OFFSET, Long.toString(open.half.queueOffset()));
        }
        Message committed = parking.unpark(half, properties, SysFlag.COMMIT, half.physicalOffset());
        return committed == null ? null : context.delays.apply(committed);
    }

    /** Null if the record is corrupt or expired. */
    @Nullable
    MessageRecord read(Half half) {
        return store.recordAt(half.physicalOffset()).orElse(null);
    }

    Message op(Collection<Long> queueOffsets) {
        return HalfMessages.op(queueOffsets, store.settings().storeHost(), context.clock.wallMillis());
    }

    /** Reopens a discarded transaction. Reads from the disk. */
    CompletionStage<Appended> resume(long physicalOffset) {
        StoreResponses.checkMaster(store);
        MessageRecord record = new MessageLookup(store)
                .at(physicalOffset, Scope.INCLUDING_EXPIRED)
                .filter(found -> found.topic().equals(TransactionFormat.DISCARD_TOPIC))
                .orElseThrow(() -> new RequestFailed(
                        ResponseCode.SYSTEM_ERROR, "the id names no message of " + TransactionFormat.DISCARD_TOPIC));
        Map<String, String> properties = Parking.properties(record);
        Message message = parking.unpark(record, properties, 0, 0);
        if (message == null || table.find(properties.getOrDefault(MessageProperties.UNIQUE_KEY, "")) != null) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR, "the transaction is already open, or its topic was deleted");
        }
        long original = DiscardedTransactions.originalOffset(record, -1);
        if (original >= 0 && discarded.isDecided(original)) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR, "the transaction was committed or rolled back after it was discarded");
        }
        Message half = HalfMessages.half(message, "");
        try {
            return open(original < 0 ? half : HalfMessages.reopened(half, original), true)
                    .handle(StoreResponses::outcome);
        } catch (StoreRefused refused) {
            throw StoreResponses.of(refused);
        }
    }

    /** One page of open transactions. */
    List<ListTransactions.Transaction> list(ListTransactions request) {
        Predicate<OpenTransaction> matches =
                open -> (request.topic() == null || open.half.topic().equals(request.topic()))
                        && (request.producerGroup() == null || open.half.group().equals(request.producerGroup()));
        return table.select(matches, request.from(), PAGE_SIZE).stream()
                .map(open -> new ListTransactions.Transaction(
                        open.half.id(),
                        open.half.topic(),
                        open.half.group(),
                        open.half.queueOffset(),
                        open.half.storeMillis(),
                        open.checks.count()))
                .toList();
    }
}
