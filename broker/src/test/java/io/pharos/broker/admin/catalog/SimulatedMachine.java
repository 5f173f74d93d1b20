package io.pharos.broker.admin.catalog;

import io.pharos.nameserver.roster.Applicant;
import io.pharos.nameserver.route.BrokerIdentity;
import io.pharos.protocol.internal.roster.RemovedGroups;
import io.pharos.protocol.internal.roster.StoreClaim;
import io.pharos.protocol.internal.roster.StoreRuns;
import java.io.IOException;
import java.util.Set;

/** A broker process with its disk. It keeps its runs, its refusal and the removals that it carries as {@code StoreIdentity} does. */
final class SimulatedMachine {
    final SimulatedGroup group;
    String name;
    String address;
    String storeId;
    StoreRuns runs = StoreRuns.NONE;
    String copyFile;

    /** The number of the last acknowledged message on the disk. */
    long lastMessage;

    boolean isUp;
    RemovedGroups carried = RemovedGroups.NONE;

    record Disk(String storeId, StoreRuns runs, String copyFile, long lastMessage, SimulatedGroup.Image tables) {}

    SimulatedMachine(String group, String name, String address, String storeId) {
        this.group = new SimulatedGroup(group);
        this.name = name;
        this.address = address;
        this.storeId = storeId;
    }

    Disk disk() throws IOException {
        return new Disk(storeId, runs, copyFile, lastMessage, group.image());
    }

    void mount(Disk disk) throws IOException {
        storeId = disk.storeId;
        runs = disk.runs;
        copyFile = disk.copyFile;
        lastMessage = disk.lastMessage;
        group.restore(disk.tables);
    }

    void start(String run) {
        isUp = true;
        carried = RemovedGroups.NONE;
        runs = StoreRuns.parse(runs.started(run, copyFile != null).text());
        group.restart();
    }

    void refusedAsCopy() {
        copyFile = name + " " + address;
        runs = runs.in(StoreRuns.State.REFUSED);
    }

    /** Without {@code remembers}, it claims no more than a broker of Pharos 1.2.0 does after a start. */
    Applicant applicant(boolean remembers) {
        StoreClaim claim = remembers
                ? new StoreClaim(storeId, 0, false, (name + " " + address).equals(copyFile), false, true, runs)
                : new StoreClaim(storeId, 0, false, false, true);
        return new Applicant(new BrokerIdentity("c", name, 0, address), claim, Set.of(address), false, lastMessage > 0);
    }

    @Override
    public String toString() {
        return name + " at " + address;
    }
}
