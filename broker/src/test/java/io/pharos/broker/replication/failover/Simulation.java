package io.pharos.broker.replication.failover;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/** One seeded run of a broker group under load and faults, followed by healing. */
final class Simulation extends SimGroup {
    private static final int FAULTS = 30;

    private final Random random;
    private final SimControllers controllers;
    private boolean faulty = true;
    private boolean loaded = true;
    private long ambushedSetEpoch;

    /** The replica that has lost data and is not sure again. The promise covers one at a time. */
    private SimBroker lossy;

    private long lossyIncarnation;

    /** A rule that is left out. */
    enum Weakness {
        NONE,
        /** The master does not wait for the members that it has proposed. */
        RULE_2,
        /** The set may shrink to the master. */
        RULE_3,
        /** A slave joins without having caught up. */
        RULE_4,
        /** A replica counts as intact after any restart. */
        RULE_5,
        /** A replica does not know that it lacks the start of the log. */
        HEAD,
        /** A replica ignores that its state is stale. */
        STATE;

        SyncRules rules() {
            return new SyncRules() {
                @Override
                Set<Long> awaited(Set<Long> committed, Set<Long> proposed) {
                    return Weakness.this == RULE_2 ? committed : super.awaited(committed, proposed);
                }

                @Override
                boolean mayJoin(long acknowledged, long confirmed, long markerEnd) {
                    return Weakness.this == RULE_4 || super.mayJoin(acknowledged, confirmed, markerEnd);
                }
            };
        }
    }

    /**
     * How a run ended.
     *
     * @param loss null if everything that was confirmed is still there
     * @param stall null if the healed group has equal logs and accepts messages
     */
    record Outcome(String loss, String stall, List<Long> confirmed, long epochs) {}

    Simulation(long seed, Weakness weakness) {
        super(seed, weakness, new SimLog.Checker());
        random = world.random;
        controllers = new SimControllers(world);
        int count = random.nextInt(4) == 0 ? 2 + 2 * random.nextInt(2) : 3;
        for (int i = 0; i < count; i++) {
            brokers.add(new SimBroker(this, "b" + i + ":1"));
        }
        world.onCall = this::ambush;
    }

    Outcome run() {
        return run(false);
    }

    /** With {@code restoresControllers}, the controllers return to some earlier state after the faults, and then the master dies. */
    Outcome run(boolean restoresControllers) {
        brokers.forEach(SimBroker::start);
        load();
        world.run(1_000);
        for (int i = 0; i < FAULTS && checker.violation == null; i++) {
            world.unreliable = random.nextInt(3) == 0;
            fault();
            world.run(random.nextInt(4) == 0 ? random.nextInt(50) : random.nextInt(3_000));
        }
        String stall = checker.violation == null ? heal() : null;
        if (restoresControllers && checker.violation == null && stall == null) {
            stall = failOverAfterRestore();
        }
        if (checker.violation == null && stall == null) {
            checker.violation = lossAfterHealing();
        }
        return new Outcome(
                checker.violation, stall, checker.confirmed, controllers.group().masterEpoch());
    }

    /** A run without faults, in which the first broker is alone for ten seconds. Returns the group afterwards. */
    BrokerGroupState runWithLateSlaves() {
        faulty = false;
        brokers.get(0).start();
        world.run(10_000);
        brokers.stream().skip(1).forEach(SimBroker::start);
        world.run(10_000);
        return controllers.group();
    }

    @SuppressWarnings("ReferenceEquality")
    private String failOverAfterRestore() {
        checker.violation = lossAfterHealing();
        loaded = true;
        load();
        world.run(5_000);
        controllers.restore(random.nextInt(controllers.logLength()));
        world.run(15_000);
        SimBroker killed = master();
        long epoch = killed.replica.group().masterEpoch();
        killed.kill(true);
        killed.keepOnly(killed.disk.records.size());
        world.run(10_000);
        boolean hasSuccessor = brokers.stream()
                .anyMatch(broker -> broker != killed && broker.replica.group().masterEpoch() > epoch);
        return hasSuccessor ? heal() : "no failover: " + controllers.group();
    }

    private String lossAfterHealing() {
        // A replica copies the log again only if the group can do without it meanwhile.
        List<SimBroker> complete = brokers.size() > minInSync ? brokers : List.of(master());
        for (int seconds = 0;
                seconds < 120 && !(hasEqualLogs() && complete.stream().allMatch(SimBroker::hasHead));
                seconds++) {
            runHealed();
            complete = brokers.size() > minInSync ? brokers : List.of(master());
        }
        world.run(3_000);
        if (!complete.stream().allMatch(SimBroker::hasHead)) {
            return "unexpired records are missing: the logs start at "
                    + brokers.stream().map(broker -> broker.disk.first).toList();
        }
        List<SimState.Value> states =
                brokers.stream().map(broker -> broker.state.current).toList();
        return states.stream().distinct().count() == 1 ? null : "the states differ: " + states;
    }

    private void load() {
        if (loaded) {
            brokers.forEach(SimBroker::send);
            world.after(random.nextInt(120), this::load);
        }
    }

    private void fault() {
        SimBroker target = random.nextBoolean() ? master() : any(brokers);
        long millis = random.nextInt(10) == 0 ? 8_000 : random.nextInt(4_000);
        switch (random.nextInt(15)) {
            case 0 -> crash(target, millis);
            case 1 -> {
                target.stopCleanly();
                world.after(1_100 + millis, target::start);
            }
            case 2 -> target.process.freeze(random.nextInt(30) == 0 ? 70_000 : millis);
            case 3 -> world.cut(target.address, any(brokers).address, millis);
            case 4 -> isolate(target, millis, true, random.nextBoolean());
            case 5 -> isolate(target, millis, false, true);
            case 6 -> controllers.changeLeader(random.nextBoolean() ? 700 : millis);
            case 7, 8 -> loseData(target, millis);
            case 9 -> brokers.forEach(broker -> crash(broker, random.nextInt(3_000)));
            case 10 -> {
                controllers.elect(any(brokers).replica.id(), false);
                world.after(
                        random.nextInt(200),
                        () -> controllers.elect(any(brokers).replica.id(), false));
            }
            case 11 -> {
                target.healthy = false;
                world.after(millis, () -> target.healthy = true);
            }
            case 12 -> {
                // The slaves are cut off, and then the master loses what it has not flushed.
                SimBroker master = master();
                isolate(master, 5_000, true, false);
                world.after(2_000 + random.nextInt(1_500), () -> loseData(master, millis));
            }
            case 13 -> checker.expired += random.nextInt(checker.confirmed.size() - checker.expired + 1);
            default -> isolate(any(brokers), 1_600 + millis, true, false);
        }
    }

    /** Strikes while a slave joins the set: the master hears no decision, the slave no records, and the others die. */
    @SuppressWarnings("ReferenceEquality")
    private void ambush(SimWorld.Program from, Request request) {
        if (!faulty
                || !(request instanceof ReplicaHeartbeat heartbeat)
                || heartbeat.proposal() == null
                || heartbeat.proposal().setEpoch() <= ambushedSetEpoch) {
            return;
        }
        ambushedSetEpoch = heartbeat.proposal().setEpoch();
        for (SimBroker joiner : brokers) {
            if (heartbeat.proposal().members().getOrDefault(joiner.replica.id(), 0L) > 0 && random.nextInt(6) == 0) {
                SimControllers.ADDRESSES.forEach(controller -> world.cut(controller, from.address, 2_000));
                world.cut(from.address, joiner.address, 2_000);
                world.after(
                        200 + random.nextInt(600),
                        () -> brokers.stream()
                                .filter(broker -> broker != joiner)
                                .forEach(broker -> crash(broker, 1_000 + random.nextInt(3_000))));
            }
        }
    }

    private void isolate(SimBroker target, long millis, boolean fromBrokers, boolean fromControllers) {
        List<String> others = new ArrayList<>();
        if (fromBrokers) {
            brokers.forEach(broker -> others.add(broker.address));
        }
        if (fromControllers) {
            SimControllers.ADDRESSES.stream()
                    .filter(controller -> random.nextInt(5) > 0)
                    .forEach(others::add);
        }
        for (String other : others) {
            world.cut(target.address, other, millis);
            if (random.nextInt(5) > 0) {
                world.cut(other, target.address, millis);
            }
        }
    }

    /** Under synchronous flush, every crash is a power cut. */
    private void crash(SimBroker broker, long millis) {
        if (faulty && broker.isRunning()) {
            broker.kill(random.nextInt(4) > 0);
            broker.keepOnly(syncFlush ? broker.disk.flushed : broker.disk.records.size());
            world.after(millis, broker::start);
        }
    }

    private void loseData(SimBroker broker, long millis) {
        if (!faulty || minInSync == 1 || !mayLoseData()) {
            return;
        }
        world.trace("data loss", broker.address);
        lossy = broker;
        lossyIncarnation = broker.incarnation;
        broker.kill(random.nextBoolean());
        int size = broker.disk.records.size();
        int first = broker.disk.first;
        switch (random.nextInt(8)) {
            case 0 -> broker.wipe();
            case 3 -> {
                // The commit log is gone. The identity, epochs and snapshots are not, and the log goes on after its old
                // end.
                broker.keepOnly(size);
                broker.disk.startAt(size + 1);
            }
            case 4 -> {
                broker.keepOnly(size);
                broker.disk.startAt(first
                        + random.nextInt(Math.max(1, Math.min(size, checker.confirmed.size()) - first)));
            }
            case 1 -> broker.keepOnly(random.nextInt(size + 1));
            case 2 -> {
                broker.keepOnly(size);
                if (size > first) {
                    int corrupt = first + random.nextInt(size - first);
                    broker.disk.records.set(corrupt, SimLog.CORRUPT);
                    broker.disk.firstCorrupt = (long) corrupt * SimLog.RECORD;
                }
            }
            default -> broker.keepOnly(broker.disk.flushed);
        }
        world.after(random.nextBoolean() ? 10 : millis, broker::start);
    }

    /** Not before the group has had enough copies once, nor while another copy is being repaired. */
    private boolean mayLoseData() {
        BrokerGroupState group = controllers.group();
        return !checker.confirmed.isEmpty()
                && (lossy == null
                        || group.syncStateSet().stream()
                                .anyMatch(member -> member.token().equals(lossy.token)
                                        && member.incarnation() > lossyIncarnation
                                        && !member.unsure()
                                        && lossy.hasHead()
                                        && lossy.disk.firstCorrupt < 0));
    }

    private String heal() {
        faulty = false;
        world.heal();
        for (int seconds = 0; seconds < 120 && !isHealthy(); seconds++) {
            if (seconds >= 90) {
                forceIfAMemberIsLostForGood();
            }
            runHealed();
        }
        int before = checker.confirmed.size();
        for (int seconds = 0; seconds < 90 && (checker.confirmed.size() == before || !isHealthy()); seconds++) {
            runHealed();
        }
        loaded = false;
        for (int seconds = 0; seconds < 90 && !hasEqualLogs(); seconds++) {
            runHealed();
        }
        if (checker.confirmed.size() > before && hasEqualLogs()) {
            return null;
        }
        return controllers.group() + " "
                + brokers.stream()
                        .map(broker -> broker.replica.status() + " end " + broker.log.end())
                        .toList();
    }

    private void runHealed() {
        brokers.forEach(SimBroker::start);
        world.run(1_000);
    }

    private boolean hasEqualLogs() {
        return brokers.stream()
                .allMatch(broker -> broker.disk.records.size() == checker.confirmed.size()
                        && IntStream.range(broker.disk.first, checker.confirmed.size())
                                .allMatch(index -> checker.matches(index, broker.disk.records.get(index))));
    }

    private boolean isHealthy() {
        return brokers.stream().anyMatch(SimBroker::isServing)
                && brokers.stream()
                        .allMatch(broker ->
                                broker.isRunning() && broker.replica.status().problem() == null);
    }

    /** Too few members are left to vouch for the log, so the operator elects the longest one. */
    private void forceIfAMemberIsLostForGood() {
        BrokerGroupState group = controllers.group();
        boolean lost = group.syncStateSet().stream()
                .anyMatch(member -> brokers.stream().noneMatch(broker -> broker.token.equals(member.token())));
        if (lost && brokers.stream().noneMatch(SimBroker::isServing)) {
            SimBroker best = brokers.stream()
                    .max(Comparator.comparing(SimBroker::position, ReplicaHeartbeat.Position.BY_LOG))
                    .orElseThrow();
            controllers.elect(best.replica.id(), true);
        }
    }

    private SimBroker master() {
        return brokers.stream().filter(SimBroker::isServing).findFirst().orElseGet(() -> any(brokers));
    }
}
