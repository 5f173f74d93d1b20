package io.pharos.broker.state.registration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.pharos.base.FileOps;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.Epoch;
import io.pharos.protocol.internal.roster.BrokerRoster;
import io.pharos.protocol.internal.roster.RemovedGroups;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.internal.roster.StoreClaim;
import io.pharos.protocol.internal.roster.StoreId;
import io.pharos.protocol.internal.roster.StoreRuns;
import io.pharos.store.MessageStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** What the broker says about its store in registrations, and what the name servers respond. Thread-safe. */
public final class StoreIdentity {
    private final boolean isIdNew;
    private final CopyMark mark;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final StoreRunsFile runsFile;
    private final String name;

    /** Only writers of the files hold this object's monitor, so that a slow disk delays no registration. */
    private final AtomicReference<StoreClaim> claim;

    private volatile RemovedGroups removed = RemovedGroups.NONE;
    private volatile @Nullable String forgotten;

    /** As the file has them. The claim of a chosen store stays so until the broker stops, because each name server must see it. */
    private volatile StoreRuns stored = StoreRuns.NONE;

    private long recordedLogEnd;
    private volatile boolean isRefused;
    private volatile boolean awaitsUndrain;

    /** Its methods must not block. */
    public interface Listener {
        /** The broker registers in a role. {@code attempt} completes when the reachable name servers have responded, or seconds later. */
        default void announced(boolean asMaster, CompletionStage<@Nullable Void> attempt) {}

        /** A name server has accepted the broker as the master, with the fields that {@link StoreId} names. */
        void accepted(ExtFields notices);

        /** The broker has connected to a name server, and registers there once the result completes. */
        default CompletableFuture<?> connected() {
            return CompletableFuture.completedFuture(null);
        }
    }

    StoreIdentity(Path directory, String name, String address, boolean isSecured) {
        this.name = name;
        runsFile = new StoreRunsFile(directory, FileOps.system());
        mark = new CopyMark(directory.resolve(StoreId.COPY_FILE), name + " " + address);
        isIdNew = !StoreIdFile.exists(directory);
        claim = new AtomicReference<>(new StoreClaim(
                StoreIdFile.load(directory, FileOps.system()), 0, false, !isIdNew && mark.isSet(), isSecured));
    }

    private StoreClaim claim() {
        return requireNonNull(claim.get());
    }

    /** Null if the store has none. */
    public @Nullable String id() {
        return claim().id();
    }

    /** Whether this start has created the store, empty. */
    public boolean isNew() {
        return isIdNew && !claim().isInherited();
    }

    public void listen(Listener listener) {
        listeners.add(listener);
    }

    /** Begins a run. Call it before the broker appends to the log that it has opened. */
    synchronized void opened(MessageStore store, String cluster) {
        recordedLogEnd = store.logEnd();
        stored = runsFile.read();
        claim.updateAndGet(old -> old.withLog(0, isIdNew && recordedLogEnd > 0).with(stored));
        StoreRuns earlier = stored;
        if (!isIdNew && !runsFile.exists() && StoreRunsFile.hasOwnMessages(store, cluster, name)) {
            earlier = StoreRuns.ofOwnName(name);
        }
        record(earlier.started(HexFormat.of().toHexDigits(new SecureRandom().nextInt()), Files.exists(mark.file())));
    }

    /** Lets the run make progress if the log has changed, so that a snapshot of the running store falls behind it. Blocks on disk I/O. */
    synchronized void advance(long logEnd) {
        if (logEnd != recordedLogEnd) {
            record(stored.advanced());
        }
        recordedLogEnd = logEnd;
    }

    private void record(StoreRuns runs) {
        if (!runs.equals(stored) && runsFile.write(runs)) {
            stored = runs;
            claim.updateAndGet(old -> old.with(
                    old.runs().isChosen() && runs.state() == StoreRuns.State.ORDINARY
                            ? runs.in(StoreRuns.State.CHOSEN)
                            : runs));
        }
    }

    /** Under a controller, the log's first epoch identifies the store of a whole group. */
    public void elected(List<Epoch> epochs) {
        if (!epochs.isEmpty()) {
            Epoch first = epochs.get(0);
            claim.updateAndGet(old -> old.withLog(first.incarnation(), first.start() > 0));
        }
    }

    ExtFields fields() {
        String removals = removed.text();
        ExtFields.Builder fields = ExtFields.builder();
        claim().toExt().forEach(fields::put);
        return fields.put(RemovedGroups.FIELD, removals)
                .put(BrokerRoster.FORGOTTEN_FIELD, forgotten)
                .build();
    }

    /** Sets the groups that further registrations bring back to the name servers' roster. */
    public void carry(List<RosterEntry> groups) {
        forgotten = groups.isEmpty() ? null : new String(new BrokerRoster(groups, List.of()).encode(), UTF_8);
    }

    /** Tells the name servers for the rest of this run that the store is a copy. */
    public void claimCopy() {
        claim.updateAndGet(StoreClaim::asClone);
    }

    /** Whether an operator has decided that this copy takes its original's place. */
    public boolean isChosen() {
        return claim().runs().isChosen();
    }

    CompletableFuture<Void> connected() {
        return CompletableFuture.allOf(
                listeners.stream().map(Listener::connected).toArray(CompletableFuture<?>[]::new));
    }

    void announced(long brokerId, CompletionStage<@Nullable Void> attempt) {
        listeners.forEach(listener -> listener.announced(brokerId == 0, attempt));
    }

    /** Whether a name server has refused this store, and none has accepted it since. */
    public boolean isRefused() {
        return isRefused;
    }

    /** Whether an undrain would end that refusal. */
    public boolean awaitsUndrain() {
        return isRefused && awaitsUndrain;
    }

    void responded(Command response, long brokerId) {
        if (response.code() == ResponseCode.SUCCESS) {
            isRefused = false;
            claim.updateAndGet(StoreClaim::asAccepted);
            accepted(response.ext());
        } else if (response.ext().get(StoreId.REFUSED) != null) {
            awaitsUndrain = response.ext().get(StoreId.AWAITS_UNDRAIN) != null;
            isRefused = true;
        }
        if (response.ext().get(StoreId.CLONE) != null) {
            markAsClone();
        } else if (response.code() == ResponseCode.SUCCESS && brokerId == 0) {
            listeners.forEach(listener -> listener.accepted(response.ext()));
        }
    }

    private void accepted(ExtFields response) {
        removed = removed.after(RemovedGroups.parse(response.get(RemovedGroups.FIELD)));
        long undone = StoreRuns.parseProgress(response.get(StoreRuns.UNDONE_FIELD));
        StoreRuns before = stored;
        if (!before.accepted(name, undone).equals(before)) {
            synchronized (this) {
                record(stored.accepted(name, undone));
            }
        }
    }

    private synchronized void markAsClone() {
        if (!claim().isClone()) {
            mark.set();
            if (mark.isSet()) {
                record(stored.in(StoreRuns.State.REFUSED));
            }
        }
        claim.updateAndGet(StoreClaim::asClone);
    }
}
