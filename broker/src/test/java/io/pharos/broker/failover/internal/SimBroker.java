package io.pharos.broker.failover.internal;

import io.pharos.broker.replication.internal.EpochHistory;
import io.pharos.broker.replication.internal.LogSender;
import io.pharos.broker.replication.internal.ReplicaContext;
import io.pharos.broker.replication.internal.SlaveSession;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.replication.Epoch;
import io.pharos.protocol.internal.replication.FetchLog;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A machine with a disk, on which the real {@link Replica}, {@link LogSender} and follower run. */
final class SimBroker implements ReplicaHost, SimWorld.Server {
    final String address;
    SimLog.Disk disk = new SimLog.Disk();
    SimWorld.Program process;
    SimLog log;
    Replica replica;
    String token;
    long incarnation;
    List<Epoch> epochs = List.of();
    boolean healthy = true;

    private final Simulation simulation;
    private final SimWorld world;
    private LogSender sender;
    private Route route = Route.HOLD;
    private boolean intact;

    SimBroker(Simulation simulation, String address) {
        this.simulation = simulation;
        this.world = simulation.world;
        this.address = address;
        token = address;
    }

    boolean isRunning() {
        return process != null && process.alive;
    }

    boolean isServing() {
        return isRunning() && route.kind() == Route.Kind.LOCAL;
    }

    /** Of its log before any corruption. */
    ReplicaHeartbeat.Position position() {
        long end = disk.firstCorrupt < 0 ? log.end() : disk.firstCorrupt;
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
        route = Route.HOLD;
        process = world.new Program(address);
        process.server = this;
        log = new SimLog(disk, simulation.syncFlush, process, simulation.checker);
        process.every(Duration.ofSeconds(2), log::flush);
        ReplicaContext context = new ReplicaContext(log, process, process::blocking, process, world, world.random);
        sender = new LogSender(context, Duration.ofSeconds(20));
        int minimum = weakness == Simulation.Weakness.RULE_3 ? 1 : simulation.minInSync;
        replica = new Replica(
                context,
                new Replica.Settings(
                        new ReplicaHeartbeat.Identity(
                                "c", "g", token, address, incarnation, intactSince, minimum, 2_000),
                        SimControllers.ADDRESSES,
                        Duration.ofMillis(1_500),
                        false),
                this,
                sender,
                new EpochHistory(epochs, written -> epochs = written),
                weakness.rules());
        replica.start();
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
        disk.keep(records);
    }

    void wipe() {
        keepOnly(0);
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
        log.add(-simulation.nextId());
        log.flush();
        return log.end();
    }

    @Override
    public boolean isHealthy() {
        return healthy;
    }

    @Override
    public void route(Route next) {
        route = next;
    }

    @Override
    public boolean isStale() {
        return false;
    }

    @Override
    public void stopMaster() {}

    @Override
    public void startMaster() {}

    @Override
    public void appendPendingState() {}

    @Override
    public void announce(long brokerId, long epoch) {}

    @Override
    public void truncate(long offset) throws IOException {
        log.truncate(offset);
    }

    @Override
    public void copyFrom(String master, long session) {}
}
