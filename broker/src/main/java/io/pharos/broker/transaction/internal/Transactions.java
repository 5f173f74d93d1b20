package io.pharos.broker.transaction.internal;

import io.pharos.base.Clock;
import io.pharos.broker.send.internal.Parking;
import io.pharos.broker.send.internal.StoreAnswers;
import io.pharos.broker.state.internal.StateWriter;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.extension.ListTransactions;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.Appended;
import io.pharos.store.MessageStore;
import io.pharos.store.StoreRefused;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and ends transactions. The first decision holds. Thread-safe, and safe to call on an event
 * loop. Refusals are {@link RequestFailed}, thrown or in the result.
 */
public final class Transactions {
    private static final Logger LOG = LoggerFactory.getLogger(Transactions.class);
    private static final int PAGE_SIZE = 1_000;

    private final TransactionTable table;
    private final Parking parking;
    private final MessageStore store;
    private final StateWriter state;
    private final Context context;

    /** Receives the decisions that this broker has made. */
    @FunctionalInterface
    public interface Listener {
        void ended(String topic, Decision decision, long ageMillis);
    }

    /**
     * What else transactions depend on.
     *
     * @param delays turns a committed message into a delayed or timed one, if it asks for that
     * @param lookups reads half messages that are not in the page cache
     */
    public record Context(
            Supplier<TransactionSettings> settings,
            UnaryOperator<Message> delays,
            Executor lookups,
            Listener listener,
            Clock clock) {}

    public Transactions(TransactionTable table, Parking parking, StateWriter state, Context context) {
        this.table = table;
        this.parking = parking;
        this.store = parking.store();
        this.state = state;
        this.context = context;
    }

    TransactionSettings settings() {
        return context.settings.get();
    }

    /** False while the store refuses messages, for example because the disk is full. */
    boolean canStoreDecisions() {
        return store.refusal().isEmpty();
    }

    /** Stores a half message. The group is used if the message names none. */
    public CompletableFuture<Appended> prepare(Message message, String producerGroup, boolean wait) {
        TransactionSettings settings = settings();
        if (!settings.enabled()) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    "sending transaction message is forbidden: the broker has rejectTransactionMessage=true");
        }
        if (table.size() >= settings.maxOpen()) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "the broker has its limit of " + settings.maxOpen()
                            + " open transactions; end some (see 'pharos transaction list'), or give it more PHAROS_HEAP");
        }
        Message half = HalfMessages.half(message, producerGroup);
        return state.appendUnapplied(half, wait).whenComplete((appended, failure) -> {
            if (appended != null) {
                table.announce(half, appended);
            }
        });
    }

    /** Ends the transaction that a producer names by its offsets. */
    public CompletionStage<@Nullable Void> end(EndTransaction request) {
        StoreAnswers.checkMaster(store);
        if (request.decision() == 0) {
            return CompletableFuture.completedFuture(null);
        }
        Decision decision = request.decision() == SysFlag.COMMIT ? Decision.COMMIT : Decision.ROLLBACK;
        OpenTransaction open = table.find(request.physicalOffset(), request.messageId());
        if (open == null) {
            return repeated(
                    request.messageId(), decision, ResponseCode.SYSTEM_ERROR, half -> checkOwner(half, request));
        }
        checkOwner(open.half, request);
        if (!open.half.isReappended() && open.half.queueOffset() != request.queueOffset()) {
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, "The transaction state table offset wrong");
        }
        checkImmunity(open.half, request.fromCheck());
        return decide(open, decision);
    }

    /** Ends a transaction for an operator. Code 22 means that it is not open. */
    public CompletionStage<@Nullable Void> resolve(String id, Decision decision) {
        StoreAnswers.checkMaster(store);
        OpenTransaction open = table.find(id);
        return open == null ? repeated(id, decision, ResponseCode.QUERY_NOT_FOUND, half -> {}) : decide(open, decision);
    }

    private static void checkOwner(Half half, EndTransaction request) {
        if (!half.group().equals(request.producerGroup())) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "The producer group wrong: the transaction does not belong to group "
                            + Quoted.bounded(request.producerGroup()));
        }
    }

    private void checkImmunity(Half half, boolean fromCheck) {
        long limit = Math.max(half.immunityMillis(), settings().timeoutMillis());
        if (!fromCheck && half.immunityMillis() >= 0 && context.clock.wallMillis() - half.storeMillis() > limit) {
            throw new RequestFailed(
                    ResponseCode.ILLEGAL_OPERATION,
                    "the immunity time of transaction " + Quoted.bounded(half.id())
                            + " has passed; only the response to a transaction check can end it");
        }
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
        if (open.half.physicalOffset() >= store.readableTo()) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE, "the half message is not confirmed yet; repeat the decision");
        }
        OpenTransaction.Claim mine = new OpenTransaction.Claim(decision, new CompletableFuture<>());
        OpenTransaction.Claim first = open.claim.compareAndExchange(null, mine);
        if (first != null) {
            checkSame(open.half.id(), first.decision(), decision);
            return first.stored();
        }
        if (decision == Decision.ROLLBACK || store.isInMemory(open.half.physicalOffset())) {
            append(open, mine);
        } else {
            try {
                context.lookups.execute(() -> append(open, mine));
            } catch (RejectedExecutionException busy) {
                release(open, mine, busy);
            }
        }
        return mine.stored();
    }

    private void append(OpenTransaction open, OpenTransaction.Claim claim) {
        try {
            Message record = recordFor(open, claim.decision());
            // If the append fails later, the claim stays, because the record may still be applied.
            CompletableFuture<?> unused = state.appendUnapplied(
                            record == null ? op(List.of(open.half.queueOffset())) : record, true)
                    .whenComplete((appended, failure) -> finish(open.half, claim, record == null, appended));
        } catch (RuntimeException failure) {
            release(open, claim, failure instanceof StoreRefused refused ? StoreAnswers.of(refused) : failure);
        }
    }

    private static void release(OpenTransaction open, OpenTransaction.Claim claim, RuntimeException failure) {
        open.claim.set(null);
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
        int code = appended == null ? ResponseCode.SERVICE_NOT_AVAILABLE : StoreAnswers.codeOf(appended);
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
    public CompletionStage<Appended> resume(long physicalOffset) {
        StoreAnswers.checkMaster(store);
        MessageRecord record = store.recordAt(physicalOffset)
                .filter(found -> found.topic().equals(HalfMessages.DISCARD_TOPIC))
                .orElseThrow(() -> new RequestFailed(
                        ResponseCode.SYSTEM_ERROR, "the id names no message of " + HalfMessages.DISCARD_TOPIC));
        Map<String, String> properties = Parking.properties(record);
        Message message = parking.unpark(record, properties, 0, 0);
        if (message == null || table.find(properties.getOrDefault(MessageProperties.UNIQUE_KEY, "")) != null) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR, "the transaction is already open, or its topic was deleted");
        }
        try {
            return prepare(message, "", true).handle(StoreAnswers::outcome);
        } catch (StoreRefused refused) {
            throw StoreAnswers.of(refused);
        }
    }

    /** One page of open transactions. */
    public List<ListTransactions.Transaction> list(ListTransactions request) {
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
