package io.pharos.broker.replication.stream;

import io.pharos.base.Scheduler;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.Epoch;
import io.pharos.protocol.internal.replication.FetchLog;
import io.pharos.protocol.internal.replication.FetchRecord;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a master's log to its slaves or to its standbys, and tracks how far each has it. Runs on its context's loop. */
public final class LogSender {
    private static final Logger LOG = LoggerFactory.getLogger(LogSender.class);
    private static final int MAX_BATCH_BYTES = 512 * 1024;
    private static final int MAX_FETCHES = 32;
    private static final int MAX_SESSIONS = 32;
    private static final Duration TICK = Duration.ofMillis(50);
    /** While a batch is unacknowledged, appends are collected for the next one for at most this time. */
    private static final Duration LINGER = Duration.ofMillis(1);

    /** No send waits for a standby, so its batches may be larger and later. */
    private static final Duration STANDBY_LINGER = Duration.ofMillis(10);

    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(30);
    private static final long HEARTBEAT_NANOS = Duration.ofMillis(250).toNanos();
    private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

    /** A slave that has sent a request within this time keeps its id against another address. */
    private static final long ALIVE_NANOS = Duration.ofSeconds(3).toNanos();

    private final ReplicaContext context;
    private final ReplicaLog log;
    private final Duration timeout;
    private final MasterRepair repair;
    private final Map<Long, SlaveSession> sessions = new LinkedHashMap<>();

    /** The same sessions, for other threads. */
    private final Map<Long, SlaveSession> shared = new ConcurrentHashMap<>();

    private final boolean forStandbys;
    private final AtomicBoolean woken = new AtomicBoolean();
    private volatile boolean hasSessions;
    /** Whether a slave has acknowledged all it was sent, and waits for more. */
    private volatile boolean hasIdleSlave;

    private boolean lingering;
    private boolean ticking;
    private long ratesNanos;
    private volatile @Nullable Term term;

    private record Term(long epoch, List<Epoch> epochs, Runnable listener) {}

    /**
     * Creates a stopped sender.
     *
     * @param timeout silence after which a session is closed
     */
    public LogSender(ReplicaContext context, Duration timeout) {
        this(context, timeout, false);
    }

    /** A sender of confirmed records only, so that no failover in this region truncates a standby's log. */
    public static LogSender forStandbys(ReplicaContext context, Duration timeout) {
        return new LogSender(context, timeout, true);
    }

    private LogSender(ReplicaContext context, Duration timeout, boolean forStandbys) {
        this.forStandbys = forStandbys;
        this.context = context;
        this.log = context.log();
        this.timeout = timeout;
        repair = new MasterRepair(context);
        log.onAdvance(this::wake);
    }

    /**
     * Accepts slaves that know this epoch. Thread-safe.
     *
     * @param listener is called when a slave reports, connects or disconnects
     */
    public void start(long epoch, List<Epoch> epochs, Runnable listener) {
        term = new Term(epoch, epochs, listener);
    }

    public MasterRepair repair() {
        return repair;
    }

    public void stop() {
        term = null;
        repair.reset();
        closeOutdated();
    }

    /** As {@link #stop}. No byte that is read from the log after this call is sent. */
    public void stopFromOtherThread() {
        term = null;
        context.execute(this::closeOutdated);
    }

    private void closeOutdated() {
        List.copyOf(sessions.values()).stream()
                .filter(this::isOutdated)
                .forEach(session -> close(session, "this broker is no longer the master"));
    }

    private boolean isOutdated(SlaveSession session) {
        Term current = term;
        return current == null || current.epoch != session.epoch;
    }

    /** Runs a task on the sender's loop, or throws {@link RejectedExecutionException} once that has stopped. Thread-safe. */
    public void execute(Runnable task) {
        Scheduler.Cancellation unused = context.loop().schedule(Duration.ZERO, task);
    }

    /** Whether a session is one of this sender's. Thread-safe. */
    public boolean has(long key) {
        return shared.containsKey(key);
    }

    /** Whether a session is open and has not fetched yet, so that it may still need its snapshot. Thread-safe. */
    boolean isPreparing(long key) {
        SlaveSession session = shared.get(key);
        return session != null && session.cursor < 0;
    }

    /** Thread-safe. */
    public boolean hasSessions() {
        return hasSessions;
    }

    long logStart() {
        return log.start();
    }

    public Collection<SlaveSession> sessions() {
        return sessions.values();
    }

    public @Nullable SlaveSession sessionOf(long id) {
        for (SlaveSession session : sessions.values()) {
            if (session.slave.id() == id) {
                return session;
            }
        }
        return null;
    }

    /** Opens a session. It replaces an earlier one of the same slave. */
    public OpenReplication.Answer open(SlaveSession.Slave slave, long epoch) {
        Term current = term;
        if (current == null || current.epoch != epoch) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "this broker is not the master"
                            + (epoch == 0 ? " of a group with fixed roles" : " of epoch " + epoch));
        }
        SlaveSession previous = slave.id() == SlaveSession.Slave.CLASSIC ? null : sessionOf(slave.id());
        if (previous != null) {
            if (!previous.slave.address().equals(slave.address())
                    && context.nowNanos() - previous.heardNanos < ALIVE_NANOS) {
                throw new RequestFailed(
                        ResponseCode.NO_PERMISSION,
                        "brokerId " + slave.id() + " is in use by the slave at " + previous.slave.address()
                                + "; give each slave its own brokerId");
            }
        }
        if (previous == null && sessions.size() >= MAX_SESSIONS) {
            throw new RequestFailed(ResponseCode.SYSTEM_BUSY, "a master serves at most " + MAX_SESSIONS + " slaves");
        }
        SlaveSession session = new SlaveSession(context.random().nextLong(), slave, epoch, context.nowNanos());
        session.openedAt = log.stored();
        sessions.put(session.key, session);
        shared.put(session.key, session);
        hasSessions = true;
        if (previous != null) {
            // Only now, so that the slave never counts as missing.
            close(previous, "the slave has connected again");
        }
        if (!ticking) {
            ticking = true;
            context.later(TICK, this::tick);
        }
        LOG.info("slave connected id=[{}] address=[{}]", slave.id(), slave.address());
        return new OpenReplication.Answer(session.key, log.start(), log.stored(), log.segmentBytes(), current.epochs);
    }

    /** The session of a key, which only the connection that opened it may use. */
    public SlaveSession require(long key, long connectionId) {
        SlaveSession session = sessions.get(key);
        if (session == null || session.slave.connectionId() != connectionId) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE, "the replication session has ended; open another");
        }
        return session;
    }

    /** Receives a slave's report, and completes with its next batch. */
    public CompletableFuture<FetchLog.Batch> fetch(FetchLog request, long connectionId) {
        SlaveSession session = require(request.session(), connectionId);
        if (session.cursor < 0) {
            if (request.from() < log.start() || request.from() > log.stored()) {
                throw refuse(
                        session,
                        "the slave asks for offset " + request.from() + ", but the master's log spans " + log.start()
                                + " to " + log.stored()
                                + "; keep the slave's store, and start a slave with another, empty directory");
            }
            session.cursor = request.from();
        }
        if (session.fetches.size() >= MAX_FETCHES) {
            throw refuse(session, "more than " + MAX_FETCHES + " fetches are outstanding");
        }
        CompletableFuture<FetchLog.Batch> batch = new CompletableFuture<>();
        if (request.stored() >= 0) {
            acknowledge(session, request.stored());
        }
        session.fetches.add(batch);
        sendAll();
        return batch;
    }

    /** One record for a slave's repair. Blocks, and runs on any thread. */
    public FetchRecord.Answer copyRecord(SlaveSession session, long offset) {
        try {
            return new FetchRecord.Answer(log.start(), log.copyRecord(offset));
        } catch (IOException failure) {
            context.execute(() -> repair.requested(session.slave.id(), offset));
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, String.valueOf(failure.getMessage()));
        }
    }

    /** A slave has the log up to an offset. */
    public void report(SlaveSession session, long stored) {
        acknowledge(session, stored);
        sendAll();
    }

    private void acknowledge(SlaveSession session, long stored) {
        if (stored < 0 || stored > session.cursor) {
            throw refuse(session, "the slave reports offset " + stored + ", but was sent only up to " + session.cursor);
        }
        session.heardNanos = context.nowNanos();
        session.acknowledged = Math.max(session.acknowledged, stored);
        changed();
    }

    private RequestFailed refuse(SlaveSession session, String reason) {
        close(session, reason);
        return new RequestFailed(ResponseCode.INVALID_PARAMETER, reason);
    }

    /** As {@link #connectionClosed}. Thread-safe. */
    void connectionClosedLater(long connectionId) {
        context.execute(() -> connectionClosed(connectionId));
    }

    public void connectionClosed(long connectionId) {
        List.copyOf(sessions.values()).stream()
                .filter(session -> session.slave.connectionId() == connectionId)
                .forEach(session -> close(session, "the connection was closed"));
    }

    public void close(SlaveSession session, String reason) {
        if (sessions.remove(session.key) == null) {
            return;
        }
        shared.remove(session.key);
        hasSessions = !sessions.isEmpty();
        LOG.warn(
                "slave disconnected id=[{}] address=[{}] reason=[{}]",
                session.slave.id(),
                session.slave.address(),
                reason);
        while (!session.fetches.isEmpty()) {
            session.fetches
                    .remove()
                    .completeExceptionally(new RequestFailed(ResponseCode.SERVICE_NOT_AVAILABLE, reason));
        }
        changed();
    }

    private void changed() {
        Term current = term;
        if (current != null) {
            current.listener.run();
        }
    }

    /** Runs on every append, on any thread. */
    private void wake() {
        if (hasIdleSlave && !woken.get() && !woken.getAndSet(true)) {
            context.execute(() -> {
                woken.set(false);
                sendAll();
            });
        }
    }

    private void sendAll() {
        boolean idle = false;
        boolean busy = false;
        // Before the log's end is read, so that no append is missed.
        hasIdleSlave = true;
        for (SlaveSession session : List.copyOf(sessions.values())) {
            send(session);
            if (!session.fetches.isEmpty()) {
                idle |= session.acknowledged >= session.cursor;
                busy |= session.acknowledged < session.cursor;
            }
        }
        hasIdleSlave = idle;
        if (busy && !lingering) {
            lingering = true;
            context.later(forStandbys ? STANDBY_LINGER : LINGER, () -> {
                lingering = false;
                sendAll();
            });
        }
    }

    private void send(SlaveSession session) {
        while (!session.fetches.isEmpty() && session.cursor < sendableEnd()) {
            respond(session, (int) Math.max(0, Math.min(MAX_BATCH_BYTES, sendableEnd() - session.cursor)));
        }
    }

    private long sendableEnd() {
        return forStandbys ? log.confirmed() : log.stored();
    }

    private void respond(SlaveSession session, int maxBytes) {
        ByteBuffer buffer = FetchLog.Batch.allocate(maxBytes);
        try {
            if (maxBytes > 0) {
                log.read(session.cursor, buffer);
            }
        } catch (IOException failure) {
            long from = session.cursor;
            context.offload(() -> log.findCorruption(from, from + maxBytes), found -> {}, unreadable -> {});
            close(session, String.valueOf(failure.getMessage()));
            return;
        }
        if (isOutdated(session)) {
            closeOutdated();
            return;
        }
        int bytes = maxBytes - buffer.remaining();
        session.sentConfirmed = log.confirmed();
        FetchLog.Batch batch = FetchLog.Batch.seal(buffer, session.cursor, session.sentConfirmed, sendableEnd());
        long next = session.cursor + bytes;
        session.cursor = next;
        session.sentBytes += bytes;
        session.sentNanos = context.nowNanos();
        session.fetches.remove().complete(batch);
    }

    private void tick() {
        long now = context.nowNanos();
        long elapsed = now - ratesNanos;
        for (SlaveSession session : List.copyOf(sessions.values())) {
            if (now - session.heardNanos > (session.cursor < 0 ? SNAPSHOT_TIMEOUT : timeout).toNanos()) {
                close(session, "no report for " + timeout.toMillis() + " ms");
            } else if (!session.fetches.isEmpty()
                    && (now - session.sentNanos >= HEARTBEAT_NANOS || session.sentConfirmed < log.confirmed())) {
                respond(session, 0);
            }
            if (elapsed >= SECOND_NANOS) {
                session.bytesPerSecond = (long) ((double) session.sentBytes * SECOND_NANOS / (double) elapsed);
                session.sentBytes = 0;
            }
        }
        ratesNanos = elapsed >= SECOND_NANOS || elapsed < 0 ? now : ratesNanos;
        changed();
        ticking = hasSessions;
        if (ticking) {
            context.later(TICK, this::tick);
        }
    }
}
