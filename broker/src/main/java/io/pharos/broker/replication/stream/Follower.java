package io.pharos.broker.replication.stream;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.FetchLog;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.server.peer.BuildCheck;
import io.pharos.server.peer.Peers;
import io.pharos.store.log.CorruptRecordException;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One session of a slave with a Pharos master. Runs on the replication loop. */
public final class Follower {
    private static final Logger LOG = LoggerFactory.getLogger(Follower.class);

    /** Fetches in flight. Each one both acknowledges and requests more. */
    private static final int WINDOW = 4;

    /** For another region: up to 12 MiB in flight, which is 120 MiB/s at a round trip of 100 ms. */
    private static final int STANDBY_WINDOW = 24;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** An idle master responds to four fetches a second, so the last one of the window waits for 6 s. */
    private static final Duration STANDBY_TIMEOUT = Duration.ofSeconds(15);

    private final ReplicaContext context;
    private final ReplicaLog log;
    private final String master;
    private final SlaveState state;
    private final @Nullable EpochHistory epochs;
    private final Consumer<Exception> ended;
    private final Deque<CompletableFuture<Command>> fetches = new ArrayDeque<>();

    /** The log's end after each batch whose fetch is not renewed yet. */
    private final Deque<Long> unflushed = new ArrayDeque<>();

    private volatile boolean awaitsFlush;
    private volatile boolean stopped;
    private volatile long masterStart;
    private volatile long masterEnd = -1;
    private volatile boolean verified;
    private @Nullable LogReceiver receiver;
    private @Nullable SlaveRepair repair;
    private boolean recopy;
    private boolean standby;
    private long heardNanos;
    private long session;
    private long masterConfirmed;

    /**
     * Creates a follower.
     *
     * @param epochs null with fixed roles, where a log is never truncated
     * @param ended is called once with the reason, unless the follower is stopped first
     */
    public Follower(
            ReplicaContext context,
            String master,
            SlaveState state,
            @Nullable EpochHistory epochs,
            Consumer<Exception> ended) {
        this.context = context;
        this.log = context.log();
        this.master = master;
        this.state = state;
        this.epochs = epochs;
        this.ended = ended;
    }

    /** Before the start: lets the log be copied again if the master has unexpired records before its start. */
    public void allowRecopy() {
        recopy = true;
    }

    /** Whether copying the log again would bring back unexpired records that it lacks. */
    public boolean couldRestoreHead() {
        return isFollowing() && repair != null && repair.couldRestoreHead();
    }

    public void start(OpenReplication self) {
        standby = self.isStandby();
        var unused = context.peers()
                .call(master, self, TIMEOUT)
                .whenComplete((response, failure) -> context.execute(() -> opened(response, failure)));
    }

    /** The same with the master's build as a controller has reported it. The follower ends at once if that is not supported. */
    public void start(OpenReplication self, Build masterBuild) {
        if (masterBuild.isSupported()) {
            start(self);
        } else {
            fail(new BuildCheck.TooOld(Build.refusalOf("broker " + master)));
        }
    }

    /** Nothing is appended or acknowledged after this. A truncation in progress ends before the next blocking task. */
    public void stop() {
        stopped = true;
    }

    /** Whether this log is known to be a prefix of the master's, and the session is open. */
    public boolean isFollowing() {
        return verified && !stopped;
    }

    /** Where the master's log starts, as last received; 0 if unknown. */
    public long masterStart() {
        return masterStart;
    }

    /** The master's log end as last received; negative if unknown. */
    public long masterEnd() {
        return masterEnd;
    }

    /** When the master's last batch arrived. */
    public long heardNanos() {
        return heardNanos;
    }

    /** To be called, on any thread, when the log's stored offset advances. */
    public void logAdvanced() {
        if (awaitsFlush) {
            context.execute(this::renewFetches);
        }
    }

    private void opened(@Nullable Command response, @Nullable Throwable failure) {
        if (stopped) {
            return;
        }
        try {
            OpenReplication.Answer answer = OpenReplication.Answer.decode(
                    Peers.require(master, response, failure).body());
            session = answer.session();
            masterEnd = answer.end();
            repair = new SlaveRepair(context, master, session);
            context.offload(
                    new LogAlignment(log, state, epochs, recopy, master, answer)::run, this::stream, this::fail);
        } catch (IOException | RuntimeException refused) {
            fail(refused);
        }
    }

    private void stream(LogReceiver aligned) {
        receiver = aligned;
        for (int i = 0; i < (standby ? STANDBY_WINDOW : WINDOW) && !stopped; i++) {
            fetch(aligned);
        }
    }

    private void fetch(LogReceiver from) {
        CompletableFuture<Command> response = context.peers()
                .call(
                        master,
                        new FetchLog(session, from.from(), from.storedRecords()),
                        standby ? STANDBY_TIMEOUT : TIMEOUT);
        fetches.add(response);
        var unused = response.whenComplete((done, failure) -> context.execute(() -> receive(from)));
    }

    /** Processes the responses in the order of their requests. */
    private void receive(LogReceiver into) {
        try {
            while (!stopped && !fetches.isEmpty() && fetches.element().isDone()) {
                Command response = responseOf(fetches.remove());
                FetchLog.Batch batch = FetchLog.Batch.decode(response.body());
                into.accept(batch.offset(), batch.bytes());
                heardNanos = context.nowNanos();
                masterStart = FetchLog.logStartOf(response);
                masterEnd = batch.end();
                masterConfirmed = batch.confirmed();
                if (into.isVerified()) {
                    markVerified();
                    log.replicatedTo(Math.min(batch.confirmed(), log.end()));
                }
                unflushed.add(log.end());
            }
            if (state.isStale() && masterConfirmed >= log.start()) {
                throw new IOException("its state must be copied again");
            }
            if (isFollowing() && repair != null) {
                repair.step();
            }
            renewFetches();
        } catch (IOException | RuntimeException failure) {
            if (failure instanceof CorruptRecordException corrupt && repair != null) {
                repair.reportCorrupt(corrupt.offset());
            }
            fail(failure);
        }
    }

    private Command responseOf(CompletableFuture<Command> done) throws IOException {
        try {
            return Peers.require(master, done.join(), null);
        } catch (CompletionException failure) {
            return Peers.require(master, null, failure);
        }
    }

    private void markVerified() {
        if (!verified) {
            verified = true;
            LOG.info("following the master address=[{}] offset=[{}] masterEnd=[{}]", master, log.end(), masterEnd);
        }
    }

    /** Under synchronous flush, a batch is acknowledged once it is flushed. */
    private void renewFetches() {
        awaitsFlush = !unflushed.isEmpty() && unflushed.getLast() > log.stored();
        while (!stopped && receiver != null && !unflushed.isEmpty() && unflushed.element() <= log.stored()) {
            unflushed.remove();
            fetch(receiver);
        }
    }

    private void fail(Exception reason) {
        if (!stopped) {
            stopped = true;
            ended.accept(reason);
        }
    }
}
