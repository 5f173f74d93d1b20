package io.pharos.broker.replication.failover;

import io.pharos.broker.config.BrokerIdentity;
import io.pharos.broker.replication.mirror.MirrorFacts;
import io.pharos.broker.replication.mirror.MirrorHost;
import io.pharos.broker.replication.mirror.Region;
import io.pharos.broker.replication.mirror.StandbyFeed;
import io.pharos.broker.replication.stream.LogSender;
import io.pharos.broker.replication.stream.ReplicaContext;
import io.pharos.broker.replication.stream.SlaveSession;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.internal.mirror.ActiveRegion;
import io.pharos.protocol.internal.mirror.GetRegion;
import io.pharos.protocol.internal.replication.FetchLog;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A {@link SimBroker} with the real {@link Region}. A seal is a record whose id holds its term. */
final class SimRegionBroker extends SimBroker implements MirrorHost {
    /** Above the ids of messages. */
    static final long SEAL = 1L << 60;

    final String regionName;

    /** The ids in its saved tails. */
    final Set<Long> saved = new HashSet<>();

    Region region;

    private final RegionSimulation simulation;
    private ActiveRegion remembered;
    private MirrorFacts facts;
    private int factsOf = -1;

    SimRegionBroker(RegionSimulation simulation, String regionName, int number) {
        super(simulation, regionName + number + ":1");
        this.simulation = simulation;
        this.regionName = regionName;
    }

    @Override
    List<String> controllers() {
        return RegionSimulation.controllersOf(regionName);
    }

    @Override
    Region openRegion(ReplicaContext context) {
        Region.Settings settings = new Region.Settings(
                new BrokerIdentity("c", "g", address),
                regionName,
                regionName.equals(RegionSimulation.WEST),
                remembered);
        Region opened = new Region(context, process, settings, this, new StandbyFeed(context, Duration.ofSeconds(20)));
        region = opened;
        log.onAdvance(() -> {
            MirrorFacts before = facts;
            if (!facts().equals(before)) {
                context.execute(opened::factsChanged);
            }
        });
        return opened;
    }

    @Override
    public CompletableFuture<byte[]> handle(Command command, long connection) {
        LogSender feed = region.feed().sender();
        if (command.code() == GetRegion.SPEC.code()) {
            return CompletableFuture.completedFuture(
                    region.report(replica.group()).admitting(true).encode());
        }
        if (command.code() == FetchLog.SPEC.code()
                && feed.has(FetchLog.SPEC.decode(command).session())) {
            return feed.fetch(FetchLog.SPEC.decode(command), connection)
                    .thenApply(batch -> Json.bytes(batch.encoded()));
        }
        OpenReplication open =
                command.code() == OpenReplication.SPEC.code() ? OpenReplication.SPEC.decode(command) : null;
        if (open != null && open.isStandby()) {
            return CompletableFuture.completedFuture(
                    feed.open(SlaveSession.Slave.of(open, "", connection), open.epoch())
                            .encode());
        }
        return super.handle(command, connection);
    }

    @Override
    public void connectionClosed(long connection) {
        super.connectionClosed(connection);
        region.feed().sender().connectionClosed(connection);
    }

    @Override
    public void saveTail(long epoch, long from) {
        saved.addAll(disk.records.subList((int) (from / SimLog.RECORD), disk.records.size()));
    }

    @Override
    public void truncate(long offset) throws IOException {
        super.truncate(offset);
        factsOf = -1;
    }

    @Override
    public List<String> nameServers() {
        return List.of();
    }

    /** The last seal among the applied records. East has the even terms. */
    @Override
    public MirrorFacts facts() {
        int applied = Math.min(state.current.applied(), disk.records.size());
        if (applied != factsOf) {
            boolean continues = factsOf >= 0 && applied > factsOf;
            MirrorFacts.Seal seal = continues ? facts.seal() : null;
            for (int index = continues ? factsOf : 0; index < applied; index++) {
                long id = disk.records.get(index);
                if (id > SEAL && id != SimState.RESYNC) {
                    String name = (id - SEAL) % 2 == 0 ? RegionSimulation.EAST : RegionSimulation.WEST;
                    seal = new MirrorFacts.Seal(new ActiveRegion(name, id - SEAL), (long) index * SimLog.RECORD);
                }
            }
            facts = new MirrorFacts(seal, 0, -1, simulation.known);
            factsOf = applied;
        }
        return facts;
    }

    @Override
    public void catchUp() {
        state.catchUp(log, disk);
    }

    @Override
    public long appendSeal(ActiveRegion next) {
        log.add(SEAL + next.term());
        return log.end();
    }

    @Override
    public void remember(ActiveRegion active) {
        remembered = active;
    }

    @Override
    public Duration maxLag() {
        return Duration.ZERO;
    }
}
