package io.pharos.controller;

import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.protocol.internal.controller.ControllerList;
import io.pharos.protocol.internal.replication.Wire;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The controllers at present: those of the configuration until a command changes them, and then the latest committed
 * {@link ControllerList}. That is also kept in a file, because a controller must know its peers before its Raft log is applied.
 * Thread-safe.
 */
final class CurrentControllers {
    private static final Logger LOG = LoggerFactory.getLogger(CurrentControllers.class);

    private final Voters configured;
    private final GenerationalFile file;
    private volatile ControllerList roster;

    CurrentControllers(Voters configured, Path path) throws IOException {
        this.configured = configured;
        file = GenerationalFile.sealed(path, 2, FileOps.system());
        roster = file.load()
                .content()
                .map(bytes -> Wire.decode("controller roster", ByteBuffer.wrap(bytes), ControllerList::read))
                .orElse(ControllerList.NONE);
        if (!voters().equals(configured)) {
            LOG.warn(
                    "controllerDLegerPeers is outdated, the list that pharos controller has set applies peers=[{}]",
                    roster.addresses());
        }
    }

    /** This controller is among them only if it {@link #isListed}. */
    Voters voters() {
        return votersOf(roster);
    }

    Voters votersOf(ControllerList some) {
        return some.version() == 0
                ? configured
                : new Voters(configured.group(), configured.self(), some.addresses(), configured.raftOffset());
    }

    /** The source of this controller's own id and ports. */
    Voters configured() {
        return configured;
    }

    ControllerList roster() {
        return roster;
    }

    boolean isListed() {
        return configured.address(configured.self()).equals(voters().addresses().get(configured.self()));
    }

    /** Returns to the controllers of the configuration. Blocks. */
    synchronized void reset() throws IOException {
        if (roster.version() > 0) {
            file.write(Wire.encode(ControllerList.NONE, ControllerList::write));
            roster = ControllerList.NONE;
        }
    }

    /** Adopts a committed roster if it is newer. Blocks. */
    synchronized void adopt(ControllerList next) {
        if (next.version() > roster.version()) {
            try {
                file.write(Wire.encode(next, ControllerList::write));
            } catch (IOException failure) {
                LOG.error("list of controllers not stored, it is learned again after a restart", failure);
            }
            roster = next;
            LOG.info("controllers changed version=[{}] peers=[{}]", next.version(), next.addresses());
        }
    }
}
