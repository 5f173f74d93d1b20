package io.pharos.broker.replication.failover;

import io.pharos.broker.replication.mirror.Region;
import io.pharos.broker.replication.stream.EpochHistory;
import io.pharos.broker.replication.stream.LogSender;
import io.pharos.broker.replication.stream.ReplicaContext;
import io.pharos.broker.replication.stream.SlaveSession;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.Epoch;
import io.pharos.protocol.internal.replication.FetchLog;
import io.pharos.protocol.internal.replication.FetchRecord;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.protocol.json.Json;
import io.pharos.store.replica.LogBase;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A machine with a disk, on which the real {@link Replica}, {@link LogSender} and follower run. */
class SimBroker implements ReplicaHost, SimWorld.Server {
    final String address;
    SimLog.Disk disk = new SimLog.Disk();
    SimState state = new SimState();
    SimWorld.Program process;
    SimLog log;
    Replica replica;
    String token;
    long incarnation;
    List<Epoch> epochs = List.of();
    boolean healthy = true;

    private final SimGroup simulation;
    private final SimWorld world;
    private LogSender sender;
    private MasterRouting route = MasterRouting.HOLD;
    private boolean intact;
    private CompletableFuture<Void> resync;
    private long resyncEnd;

    SimBroker(SimGroup simulation, String address) {
        this.simulation = simulation;
        this.world = simulation.world;
        this.address = address;
        token = address;
    }

    boolean isRunning() {
        return process != null && process.alive;
    }

    boolean isServing() {
        return isRunning() && route.kind() == MasterRouting.Kind.LOCAL;
    }

    /** Of its log before any corruption. */
    ReplicaHeartbeat.Position position() {
        long end = log.end() == log.start() ? 0 : disk.firstCorrupt < 0 ? log.end() : disk.firstCorrupt;
        return new ReplicaHeartbeat.Position(0, new EpochHistory(epochs, all -> {}).lastEpoch(end), end);
    }

    void start() {
        if (isRunning()) {
            return;
        }
        Simulation.Weakness weakness = simulation.weakness;
        long intactSince = intact || weakness == Simulation.Weakness.RULE_5 ? incarnation : 0;
        incarnation = simulation.nextId();
        world.trace("start", address, "records", disk.records.size(), "corrupt", disk.firstCorrupt, "epochs", epochs);
        intact = false;
        route = MasterRouting.HOLD;
        process = world.new Program(address);
        process.server = this;
        log = new SimLog(disk, simulation.syncFlush, process, simulation.checker);
        log.reportsHead = weakness != Simulation.Weakness.HEAD;
        state.current = state.snapshot;
        resync = null;
        log.onAdvance(this::applyState);
        process.every(Duration.ofSeconds(2), this::checkpoint);
        ReplicaContext context = new ReplicaContext(log, process, process::blocking, process, world, world.random);
        sender = new LogSender(context, Duration.ofSeconds(20));
        int minimum = weakness == Simulation.Weakness.RULE_3 ? 1 : simulation.minInSync;
        replica = new Replica(
                context,
                new Replica.Settings(
                        new ReplicaHeartbeat.Identity(
                                "c", "g", token, address, incarnation, intactSince, minimum, 2_000),
                        controllers(),
                        Duration.ofMillis(1_500),
                        false),
                this,
                sender,
                new EpochHistory(epochs, written -> epochs = written),
                openRegion(context),
                weakness.rules());
        replica.start();
    }

    List<String> controllers() {
        return SimControllers.ADDRESSES;
    }

    /** Null for a group in one region. */
    Region openRegion(ReplicaContext context) {
        return null;
    }

    private void applyState() {
        state.catchUp(log, disk);
        if (resync != null && log.confirmed() >= resyncEnd) {
            state.stale = false;
            resync.complete(null);
            resync = null;
        }
    }

    /** Flushes the log, writes the snapshot, and deletes the expired records before it. */
    private void checkpoint() {
        log.flush();
        state.snapshot = state.current;
        int deletable = Math.min(simulation.checker.expired, (int) (log.confirmed() / SimLog.RECORD) - 1);
        if (deletable > disk.first && disk.firstCorrupt < 0) {
            disk.startAt(deletable);
        }
    }

    /** Whether it has every record that has not expired, up to the end of its log. */
    boolean hasHead() {
        return disk.first <= simulation.checker.expired;
    }

    void kill(boolean hostSurvives) {
        if (isRunning()) {
            world.trace(
                    "kill", address, "records", disk.records.size(), "confirmed", simulation.checker.confirmed.size());
            process.kill(hostSurvives);
        }
    }

    void stopCleanly() {
        if (isRunning()) {
            replica.leave();
            process.schedule(Duration.ofMillis(world.random.nextInt(1_000)), () -> {
                replica.stop();
                log.flush();
                intact = disk.firstCorrupt < 0;
                process.kill(true);
            });
        }
    }

    /** Only while it is not running. */
    void keepOnly(int records) {
        intact = false;
        disk.keep(Math.max(records, disk.first));
    }

    void wipe() {
        keepOnly(0);
        disk = new SimLog.Disk();
        state = new SimState();
        epochs = List.of();
        token = address + simulation.nextId();
    }

    /** A producer's message, or one of the master's own services. */
    void send() {
        if (isRunning()) {
            process.schedule(Duration.ZERO, () -> {
                if (!log.fenced) {
                    log.add(simulation.nextId());
                }
            });
        }
    }

    @Override
    public CompletableFuture<byte[]> handle(Command command, long connection) {
        if (command.code() == FetchLog.SPEC.code()) {
            return sender.fetch(FetchLog.SPEC.decode(command), connection)
                    .thenApply(batch -> Json.bytes(batch.encoded()));
        }
        if (command.code() == FetchRecord.SPEC.code()) {
            FetchRecord request = FetchRecord.SPEC.decode(command);
            return CompletableFuture.completedFuture(
                    sender.copyRecord(sender.require(request.session(), connection), request.offset())
                            .encode());
        }
        OpenReplication open = OpenReplication.SPEC.decode(command);
        SlaveSession.Slave slave =
                new SlaveSession.Slave(open.id(), open.address(), "", open.incarnation(), false, connection);
        return CompletableFuture.completedFuture(
                sender.open(slave, open.epoch()).encode());
    }

    @Override
    public void connectionClosed(long connection) {
        sender.connectionClosed(connection);
    }

    @Override
    public long beginEpoch() {
        state.rewind(disk.records.size());
        log.add(-simulation.nextId());
        log.flush();
        return log.end();
    }

    @Override
    public boolean isHealthy() {
        return healthy;
    }

    @Override
    public int usedLevel() {
        return Build.BASE_LEVEL;
    }

    @Override
    public void route(MasterRouting next) {
        route = next;
    }

    @Override
    public boolean isStale() {
        return state.stale && simulation.weakness != Simulation.Weakness.STATE;
    }

    @Override
    public void markStale() {
        state.stale = true;
    }

    @Override
    public CompletableFuture<?> publishState() {
        CompletableFuture<Void> confirmed = new CompletableFuture<>();
        if (log.fenced) {
            return CompletableFuture.failedFuture(new IOException("fenced"));
        }
        resync = confirmed;
        resyncEnd = log.end() + SimLog.RECORD;
        log.add(SimState.RESYNC);
        return confirmed;
    }

    @Override
    public long nextIncarnation() {
        incarnation = simulation.nextId();
        return incarnation;
    }

    @Override
    public void stopMaster() {
        resync = null;
    }

    @Override
    public void startMaster(long epoch) {}

    @Override
    public void appendPendingState() {}

    @Override
    public void announce(long brokerId, long epoch) {}

    @Override
    public void truncate(long offset) throws IOException {
        state.rewind((int) (offset / SimLog.RECORD));
        log.truncate(offset);
    }

    @Override
    public boolean copyFrom(String master, long session) throws IOException {
        SimBroker source = simulation.broker(master);
        if (!source.isRunning()
                || !source.replica.status().master()
                || source.replica.status().epoch() != replica.status().epoch()) {
            throw new IOException("the session has ended");
        }
        if (log.end() == log.start()) {
            log.startAt(new LogBase(source.log.start(), Map.of()));
        } else if (source.state.current.applied() < disk.first) {
            return false;
        }
        state.install(source.state.current);
        state.stale = false;
        applyState();
        return true;
    }
}
