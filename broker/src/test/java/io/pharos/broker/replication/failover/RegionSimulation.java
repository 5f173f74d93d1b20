package io.pharos.broker.replication.failover;

import io.pharos.broker.replication.mirror.MirrorFacts;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.mirror.ActiveRegion;
import io.pharos.protocol.internal.replication.Build;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** One seeded run of a group in two regions, with switches at any moment of any fault, followed by healing. */
final class RegionSimulation extends SimGroup {
    static final String EAST = "east";
    static final String WEST = "west";
    private static final int FAULTS = 25;
    private static final int REPLICAS = 3;

    final SortedMap<String, MirrorFacts.Known> known = new TreeMap<>();

    private final Random random;
    private final boolean promotes;
    private final Acknowledged acknowledged;
    private final List<SimRegionBroker> all = new ArrayList<>();
    private final Map<String, SimControllers> controllers = new TreeMap<>();
    private boolean loaded = true;

    /**
     * How a run ended.
     *
     * @param failure null if nothing is lost, and the healed group has equal logs and accepts messages
     * @param saved the acknowledged messages that only a saved tail has
     */
    record Outcome(String failure, long term, int saved) {}

    /** The messages that any replica has confirmed, with their positions. */
    private static final class Acknowledged extends SimLog.Checker {
        final Map<Long, Integer> positions = new HashMap<>();

        @Override
        void confirm(int index, long id) {
            if (id > 0 && id < SimRegionBroker.SEAL) {
                positions.put(id, index);
            }
        }

        /** A change of region may truncate confirmed records. The run's end shows whether they were messages. */
        @Override
        void truncated(long offset, long confirmedTo) {}
    }

    /** {@code promotes} adds unplanned promotions, which may leave messages in saved tails. */
    RegionSimulation(long seed, boolean promotes) {
        super(seed, Simulation.Weakness.NONE, new Acknowledged());
        this.promotes = promotes;
        acknowledged = (Acknowledged) checker;
        random = world.random;
        for (String region : List.of(EAST, WEST)) {
            controllers.put(region, new SimControllers(world, controllersOf(region)));
            for (int number = 0; number < REPLICAS; number++) {
                SimRegionBroker broker = new SimRegionBroker(this, region, number);
                all.add(broker);
                known.put(broker.address, new MirrorFacts.Known(region, Build.MAX_LEVEL));
            }
        }
        brokers.addAll(all);
    }

    static List<String> controllersOf(String region) {
        return SimControllers.ADDRESSES.stream()
                .map(address -> region + "-" + address)
                .toList();
    }

    private static String otherThan(String region) {
        return region.equals(EAST) ? WEST : EAST;
    }

    private List<SimRegionBroker> in(String region) {
        return all.stream().filter(broker -> broker.regionName.equals(region)).toList();
    }

    Outcome run() {
        brokers.forEach(SimBroker::start);
        load();
        world.run(5_000);
        for (int i = 0; i < FAULTS; i++) {
            world.unreliable = random.nextInt(4) == 0;
            if (random.nextInt(3) > 0) {
                requestSwitch();
                world.run(random.nextInt(random.nextBoolean() ? 60 : 400));
            }
            fault();
            world.run(random.nextInt(5_000));
        }
        return heal();
    }

    private void load() {
        if (loaded) {
            brokers.forEach(SimBroker::send);
            world.after(random.nextInt(120), this::load);
        }
    }

    private void requestSwitch() {
        all.stream()
                .filter(SimBroker::isServing)
                .forEach(master -> master.process.schedule(Duration.ZERO, () -> {
                    try {
                        master.replica.switchTo(otherThan(master.regionName), false);
                    } catch (RequestFailed refused) {
                        // The standbys are not ready.
                    }
                }));
    }

    private void fault() {
        String region = random.nextBoolean() ? EAST : WEST;
        SimBroker target = all.stream()
                .filter(broker -> broker.isRunning() && broker.replica.status().master() && random.nextBoolean())
                .findFirst()
                .orElseGet(() -> any(all));
        long millis = random.nextInt(4_000);
        switch (random.nextInt(promotes ? 11 : 8)) {
            case 0, 1 -> crash(target, millis);
            case 2 -> target.process.freeze(millis);
            case 3 -> in(region).forEach(broker -> crash(broker, random.nextInt(3_000)));
            case 4 -> controllers.get(region).changeLeader(millis);
            case 5 -> cutRegions(millis);
            case 6 -> world.cut(target.address, any(brokers).address, millis);
            case 7 -> controllers.get(region).elect(any(in(region)).replica.id(), false);
            case 8 -> {
                cutRegions(3_000 + millis);
                world.after(1_000, () -> promote(region));
            }
            case 9 -> {
                cutRegions(600);
                world.after(500, () -> in(otherThan(region)).forEach(broker -> crash(broker, 3_000 + millis)));
                world.after(1_000, () -> promote(region));
            }
            default -> promote(region);
        }
    }

    private void promote(String region) {
        in(region).stream()
                .filter(SimBroker::isRunning)
                .max(Comparator.comparing(SimBroker::position, ReplicaHeartbeat.Position.BY_LOG))
                .ifPresent(best -> controllers.get(region).promote(best.replica.id()));
    }

    private void cutRegions(long millis) {
        for (SimBroker east : in(EAST)) {
            for (SimBroker west : in(WEST)) {
                world.cut(east.address, west.address, millis);
                world.cut(west.address, east.address, millis);
            }
        }
    }

    private void crash(SimBroker broker, long millis) {
        if (broker.isRunning()) {
            broker.kill(random.nextInt(4) > 0);
            broker.keepOnly(syncFlush ? broker.disk.flushed : broker.disk.records.size());
            world.after(millis, broker::start);
        }
    }

    private Outcome heal() {
        world.run(8_000);
        world.heal();
        int before = acknowledged.positions.size();
        runUntil(() -> acknowledged.positions.size() > before && isHealthy());
        loaded = false;
        runUntil(() -> isHealthy() && hasEqualLogs());
        List<Long> log = brokers.get(0).disk.records;
        List<Long> missing = acknowledged.positions.entrySet().stream()
                .filter(message -> message.getValue() >= log.size()
                        || !log.get(message.getValue()).equals(message.getKey()))
                .map(Map.Entry::getKey)
                .toList();
        List<Long> lost = missing.stream()
                .filter(id -> !promotes || all.stream().noneMatch(broker -> broker.saved.contains(id)))
                .toList();
        String failure = checker.violation;
        if (!isHealthy() || !hasEqualLogs() || acknowledged.positions.size() == before) {
            failure = "not healed: "
                    + brokers.stream()
                            .map(broker -> broker.replica.status() + " end " + broker.log.end())
                            .toList();
        } else if (!lost.isEmpty()) {
            failure = "lost " + lost;
        }
        return new Outcome(failure, ActiveRegion.termOf(brokers.get(0).replica.lastEpoch()), missing.size());
    }

    private void runUntil(BooleanSupplier condition) {
        for (int seconds = 0; seconds < 90 && !condition.getAsBoolean(); seconds++) {
            brokers.forEach(SimBroker::start);
            world.run(1_000);
        }
    }

    private boolean isHealthy() {
        return brokers.stream().filter(SimBroker::isServing).count() == 1
                && brokers.stream()
                        .allMatch(broker ->
                                broker.isRunning() && broker.replica.status().problem() == null);
    }

    private boolean hasEqualLogs() {
        return brokers.stream().map(broker -> broker.disk.records).distinct().count() == 1
                && brokers.stream()
                                .map(broker -> broker.state.current)
                                .distinct()
                                .count()
                        == 1;
    }
}
