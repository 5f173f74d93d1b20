package io.pharos.broker.consume.order;

import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.ReleaseSlots;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.store.StoreRefused;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the master's cuts. Thread-safe; blocks, and throws {@link RequestFailed} if a change is not confirmed. */
final class CutLog {
    private static final Logger LOG = LoggerFactory.getLogger(CutLog.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final StorageFeature storage;
    private final CutTable table;
    private final SendGate gate;
    private final String ownName;
    private final MemoryAccount memory;

    CutLog(FeatureContext context, StorageFeature storage, CutTable table, SendGate gate) {
        this.storage = storage;
        this.table = table;
        this.gate = gate;
        ownName = context.config().get().get(BrokerKeys.BROKER_NAME);
        memory = context.memory().open("slots", MemoryBudget.Kind.STORED, 1).countBy(table::bytes);
    }

    boolean isMaster() {
        return storage.role().isMaster();
    }

    /** Begins a move. Of two moves from the same slots, the second is refused. */
    synchronized void begin(String topic, SlotMove move) {
        Slots own = table.latest(topic).move().to();
        if (own.version() > move.from().version() && !own.equals(move.to())) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "another command has moved the keys of topic " + Quoted.bounded(topic) + "; run this one again");
        }
        memory.require(Cut.NONE.bytes(), ResponseCode.SYSTEM_ERROR, "keys not moved");
        adopt(topic, move);
    }

    /** Records the cut of a move, unless it has a later one. */
    synchronized void adopt(String topic, SlotMove move) {
        if (move.to().version() > table.latest(topic).version()) {
            await(commit(CutTable.put(topic, Cut.of(move, ownName, endsOf(topic)))));
            LOG.info(
                    "slots changed topic=[{}] from=[{}] to=[{}]",
                    Quoted.bounded(topic),
                    Quoted.bounded(move.from().routeText()),
                    Quoted.bounded(move.to().routeText()));
        }
    }

    /** Takes a cut to its next phase, unless it has changed. */
    synchronized void advance(String topic, Cut cut) {
        if (cut.phase() == GetSlots.Phase.CUT) {
            await(gate.earlierSends(topic));
        }
        List<Long> ends = endsOf(topic);
        // An attempt that was not confirmed in time may have taken effect since, and let moved keys in.
        if (cut.equals(table.latest(topic))) {
            await(commit(
                    CutTable.put(topic, cut.phase() == GetSlots.Phase.CUT ? cut.opened(ends) : cut.settled(ends))));
        }
    }

    /** See {@link ReleaseSlots}. */
    synchronized void release(String topic, String broker) {
        try {
            storage.state().requireLevel(table);
        } catch (StoreRefused refused) {
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, "keys cannot move in order: " + refused.getMessage());
        }
        if (table.of(topic).stream().anyMatch(cut -> !cut.isReleased(broker))) {
            await(commit(CutTable.release(topic, broker)));
        }
    }

    private CompletableFuture<?> commit(byte[] change) {
        return CompletableFuture.completedFuture(change)
                .thenCompose(bytes -> storage.state().commit(table, bytes));
    }

    private List<Long> endsOf(String topic) {
        List<Long> ends = new ArrayList<>();
        try {
            for (int queueId = 0; queueId < storage.store().queueIdLimit(topic); queueId++) {
                ends.add(storage.store().maxOffset(topic, queueId));
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return ends;
    }

    private static void await(CompletableFuture<?> change) {
        try {
            change.copy().orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
        } catch (CompletionException failure) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE, "the change of slots is not confirmed: " + failure.getCause());
        }
    }
}
