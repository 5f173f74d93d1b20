package io.pharos.broker.replication.internal;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.internal.replication.FetchLog;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.server.internal.Peers;
import io.pharos.store.internal.replica.ReplicaLog;
import java.io.IOException;
import java.nio.ByteBuffer;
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

    /** Fetches in flight. Each one both acknowledges and asks for more. */
    private static final int WINDOW = 4;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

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
    private volatile long masterEnd = -1;
    private volatile boolean verified;
    private @Nullable LogReceiver receiver;
    private long session;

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

    public void start(OpenReplication self) {
        var unused = context.peers()
                .call(master, self, TIMEOUT)
                .whenComplete((response, failure) -> context.execute(() -> opened(response, failure)));
    }

    /** Nothing is appended or acknowledged after this. A truncation in progress ends before the next blocking task. */
    public void stop() {
        stopped = true;
    }

    /** Whether this log is known to be a prefix of the master's, and the session is open. */
    public boolean isFollowing() {
        return verified && !stopped;
    }

    /** The master's log end as last heard; negative if unknown. */
    public long masterEnd() {
        return masterEnd;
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
            context.offload(() -> align(answer), this::stream, this::fail);
        } catch (IOException | RuntimeException refused) {
            fail(refused);
        }
    }

    /** Makes the log a prefix of the master's, as far as offsets and epochs tell. */
    private LogReceiver align(OpenReplication.Answer answer) throws IOException {
        LogMismatchException.checkSegments(log.segmentBytes(), answer.segmentBytes());
        log.flush();
        if (epochs != null) {
            if (log.end() > log.start()) {
                truncate(epochs.commonPoint(log.end(), answer.epochs(), answer.end()), answer);
            }
            epochs.adopt(answer.epochs());
        }
        if (log.end() == log.start() || state.isStale()) {
            state.copyFrom(master, answer.session());
        } else {
            LogMismatchException.checkRange(log.end(), answer.start(), answer.end());
        }
        return new LogReceiver(log, answer.start());
    }

    private void truncate(long common, OpenReplication.Answer answer) throws IOException {
        long corrupt = log.firstCorrupt();
        // Corrupt records are fetched again if the master still has them.
        long offset = Math.max(log.start(), corrupt >= answer.start() ? Math.min(common, corrupt) : common);
        if (offset < log.end()) {
            LOG.warn("truncating the log to follow the master offset=[{}] bytes=[{}]", offset, log.end() - offset);
            state.truncate(offset);
        }
        log.acceptCorruption();
    }

    private void stream(LogReceiver aligned) {
        receiver = aligned;
        for (int i = 0; i < WINDOW && !stopped; i++) {
            fetch(aligned);
        }
    }

    private void fetch(LogReceiver from) {
        CompletableFuture<Command> response =
                context.peers().call(master, new FetchLog(session, from.from(), from.storedRecords()), TIMEOUT);
        fetches.add(response);
        var unused = response.whenComplete((done, failure) -> context.execute(() -> receive(from)));
    }

    /** Takes the responses in the order of their requests. */
    private void receive(LogReceiver into) {
        try {
            while (!stopped && !fetches.isEmpty() && fetches.element().isDone()) {
                FetchLog.Batch batch = FetchLog.Batch.decode(bodyOf(fetches.remove()));
                into.accept(batch.offset(), batch.bytes());
                masterEnd = batch.end();
                if (into.isVerified()) {
                    markVerified();
                    log.replicatedTo(Math.min(batch.confirmed(), log.end()));
                }
                unflushed.add(log.end());
            }
            renewFetches();
        } catch (IOException | RuntimeException failure) {
            fail(failure);
        }
    }

    private ByteBuffer bodyOf(CompletableFuture<Command> done) throws IOException {
        try {
            return Peers.require(master, done.join(), null).body();
        } catch (CompletionException failure) {
            return Peers.require(master, null, failure).body();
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
