package io.pharos.broker.replication.failover;

import java.util.ArrayList;
import java.util.List;

/** What the simulated brokers of one group share. */
class SimGroup {
    final SimWorld world;
    final SimLog.Checker checker;
    final Simulation.Weakness weakness;
    final boolean syncFlush;
    final int minInSync;
    final List<SimBroker> brokers = new ArrayList<>();
    private long ids;

    SimGroup(long seed, Simulation.Weakness weakness, SimLog.Checker checker) {
        this.weakness = weakness;
        this.checker = checker;
        world = new SimWorld(seed);
        syncFlush = world.random.nextInt(4) == 0;
        minInSync = world.random.nextInt(6) == 0 ? 1 : 2;
    }

    final long nextId() {
        return ++ids;
    }

    final SimBroker broker(String address) {
        return brokers.stream()
                .filter(broker -> broker.address.equals(address))
                .findFirst()
                .orElseThrow();
    }

    final <T> T any(List<T> all) {
        return all.get(world.random.nextInt(all.size()));
    }
}
