package io.pharos.controller;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.ControllerList;
import io.pharos.protocol.internal.controller.ResetController.LogState;
import io.pharos.protocol.internal.controller.VoterRequest;
import io.pharos.protocol.internal.controller.VoterRequest.Operation;
import io.pharos.server.peer.Peers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Decides how a voter enters the Raft group. One that has lost its directory has forgotten its votes and its log, so it
 * must not vote until the others have removed it and added it again. A new group therefore forms only when all voters
 * are present and empty. Runs on one thread, which it blocks; {@link #status} is thread-safe.
 */
final class Formation {
    private static final Logger LOG = LoggerFactory.getLogger(Formation.class);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration CHECK_PERIOD = Duration.ofSeconds(10);
    private static final Duration RESTART_DELAY = Duration.ofSeconds(1);
    private static final int PROBE_BYTES = 1 << 20;
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(10);

    private final CurrentControllers membership;
    private final Path directory;
    private final Path joining;
    private final Peers peers;
    private final Launcher launcher;
    private final long run = new SecureRandom().nextLong();
    private final Clock clock;
    private volatile boolean recovering;
    private volatile List<Long> founders = List.of();
    private volatile @Nullable RaftNode node;
    private volatile @Nullable String problem = "starting";

    /** From a reset until it is a member again, this voter takes no roster from peers that have not been reset yet. */
    private volatile boolean wasReset;

    private boolean member;
    private long nextStepNanos;

    @FunctionalInterface
    interface Launcher {
        RaftNode start(RaftNode.Start how) throws IOException;
    }

    Formation(CurrentControllers membership, Path directory, Peers peers, Launcher launcher, Clock clock) {
        this.clock = clock;
        nextStepNanos = clock.monotonicNanos();
        this.membership = membership;
        this.directory = directory;
        this.peers = peers;
        this.launcher = launcher;
        joining = directory.resolveSibling("joining");
        recovering = RaftNode.hasState(membership.configured(), directory) && !Files.exists(joining);
    }

    private Voters voters() {
        return membership.voters();
    }

    @Nullable
    RaftNode node() {
        return node;
    }

    /** Why this voter does not take part, or disagrees with another; null if all is well. */
    @Nullable
    String problem() {
        return problem;
    }

    VoterRequest.Status status() {
        RaftNode running = node;
        if (running == null && recovering) {
            throw new RequestFailed(ResponseCode.SYSTEM_BUSY, "the controller has not loaded its log yet");
        }
        ControllerList roster = membership.roster();
        // A roster comes from a formed group, even if this controller has not joined that yet.
        boolean formed = roster.version() > 0 || (running != null && running.hasEntries());
        return new VoterRequest.Status(membership.votersOf(roster).configuration(), run, formed, founders, roster);
    }

    LogState logState() {
        if (wasReset || !membership.isListed() || Files.exists(joining)) {
            return LogState.LOST;
        }
        return node != null || recovering ? LogState.PRESENT : LogState.NEW;
    }

    /** Sets the Raft log aside. {@code stopped} runs once the node applies no more entries. */
    void reset(Runnable stopped) throws IOException {
        RaftNode running = node;
        markJoining();
        wasReset = true;
        node = null;
        member = false;
        recovering = false;
        founders = List.of();
        problem = "it was reset, and waits for the other controllers";
        nextStepNanos = clock.monotonicNanos();
        if (running != null) {
            running.close();
        }
        stopped.run();
        membership.reset();
        clear();
    }

    /** Replaces a failed node, and takes the next step. A healthy member only checks its peers now and then. */
    void stepIfDue() {
        RaftNode running = node;
        String failure = running == null ? null : running.failure();
        Duration pause;
        if (running != null && failure != null) {
            discard(running, failure);
            pause = RESTART_DELAY;
        } else if (clock.monotonicNanos() - nextStepNanos >= 0) {
            step();
            pause = member ? CHECK_PERIOD : recovering || !membership.isListed() ? RESTART_DELAY : Duration.ZERO;
        } else {
            return;
        }
        nextStepNanos = clock.monotonicNanos() + pause.toNanos();
    }

    private void discard(RaftNode failed, String failure) {
        problem = "its Raft log has failed: " + failure + "; it restarts once " + directory + " can be written";
        LOG.error("controller is not ready id=[{}] reason=[{}]", voters().self(), problem);
        recovering = member;
        member = false;
        node = null;
        try {
            failed.close();
        } catch (IOException | RuntimeException unclean) {
            LOG.debug("failed Raft node not closed cleanly", unclean);
        }
    }

    private void step() {
        try {
            if (node == null && recovering && membership.isListed()) {
                recover();
            }
            Map<String, VoterRequest.Status> others = fetchPeerStatuses();
            requireListed();
            if (node == null) {
                enter(others);
            }
            if (!member && node != null) {
                requestFromLeader(Operation.ADD);
                Files.delete(joining);
                member = true;
                LOG.info("controller has rejoined its group id=[{}]", voters().self());
            }
            wasReset = false;
            problem = null;
        } catch (IOException | RuntimeException failure) {
            String reason = String.valueOf(failure.getMessage());
            if (!reason.equals(problem)) {
                LOG.atLevel(failure instanceof Waiting ? Level.INFO : Level.ERROR)
                        .log("controller is not ready id=[{}] reason=[{}]", voters().self(), reason);
            }
            problem = reason;
        }
    }

    /** A removed controller stops its node. If it is added again, it joins like an empty one. */
    private void requireListed() throws IOException {
        if (membership.isListed()) {
            return;
        }
        RaftNode running = node;
        if (running != null || recovering) {
            markJoining();
            node = null;
            member = false;
            recovering = false;
            if (running != null) {
                running.close();
            }
        }
        throw new Waiting("it is not one of the controllers " + voters().addresses()
                + "; stop it, or run 'pharos controller add'");
    }

    private void markJoining() throws IOException {
        FileOps.system().writeAndSync(joining, new byte[0]);
        FileOps.system().syncFolder(Objects.requireNonNull(joining.getParent(), "directory"));
    }

    /** A disk that rejects writes is no reason to delete the state, and Ratis would fail on it again. */
    private void requireWritable() throws IOException {
        Path probe = directory.resolveSibling("probe");
        try {
            try {
                FileOps.system().writeAndSync(probe, new byte[PROBE_BYTES]);
            } finally {
                Files.deleteIfExists(probe);
            }
        } catch (IOException failure) {
            throw new IOException(
                    "its disk cannot be written: " + failure + "; it restarts once " + directory + " can be written",
                    failure);
        }
    }

    private void recover() throws IOException {
        requireWritable();
        if (!RaftNode.hasState(membership.configured(), directory)) {
            // It has forgotten its votes, so it must join like a new voter.
            recovering = false;
            return;
        }
        try {
            node = launcher.start(RaftNode.Start.RECOVER);
            member = true;
        } catch (IOException | RuntimeException failure) {
            throw new IOException(
                    "its state in " + directory + " cannot be loaded: " + failure
                            + ". If the other controllers run, stop it, delete that directory and start it again",
                    failure);
        }
    }

    private Map<String, VoterRequest.Status> fetchPeerStatuses() throws IOException {
        Map<String, VoterRequest.Status> others = new TreeMap<>();
        Peers.Refused refusal = null;
        Voters current = voters();
        for (String id : current.others()) {
            try {
                Command response = peers.get(
                        current.address(id), new VoterRequest(Operation.STATUS, current.self()), STATUS_TIMEOUT);
                VoterRequest.Status status = VoterRequest.Status.decode(response.body());
                if (!wasReset) {
                    membership.adopt(status.roster());
                }
                others.put(id, status);
            } catch (Peers.Refused refused) {
                // A peer's own fault is not this voter's problem.
                if (refused.code() != ResponseCode.SYSTEM_BUSY && refused.code() != ResponseCode.SYSTEM_ERROR) {
                    refusal = refused;
                }
            } catch (IOException unreachable) {
                LOG.debug("controller does not respond id=[{}]", id, unreachable);
            }
        }
        // After a change by command, a peer that disagrees has only not learned of it yet.
        if (membership.roster().version() > 0) {
            return others;
        }
        if (refusal != null) {
            throw refusal;
        }
        for (Map.Entry<String, VoterRequest.Status> other : others.entrySet()) {
            if (!other.getValue().configuration().equals(voters().configuration())) {
                throw new IOException("the peer lists disagree: " + other.getKey() + " has ["
                        + other.getValue().configuration() + "], this one [" + voters().configuration()
                        + "]; give all the same controllerDLegerPeers");
            }
        }
        return others;
    }

    private void enter(Map<String, VoterRequest.Status> others) throws IOException {
        boolean founder =
                others.values().stream().anyMatch(other -> other.founders().contains(run));
        if (membership.roster().version() > 0
                || (!founder && others.values().stream().anyMatch(VoterRequest.Status::formed))) {
            join();
        } else if (founder || others.size() == voters().others().size()) {
            founders = founder
                    ? List.of()
                    : others.values().stream().map(VoterRequest.Status::run).toList();
            clear();
            Files.deleteIfExists(joining);
            node = launcher.start(RaftNode.Start.FOUND);
            member = true;
        } else {
            throw new Waiting("its directory is empty, and a new group needs all controllers; waiting for "
                    + voters().others().stream()
                            .filter(id -> !others.containsKey(id))
                            .toList());
        }
    }

    private void join() throws IOException {
        if (!Files.exists(joining)) {
            LOG.error(
                    "controller has lost its state or is new, and does not vote until the others add it directory=[{}]",
                    directory);
            markJoining();
        }
        requestFromLeader(Operation.REMOVE);
        clear();
        node = launcher.start(RaftNode.Start.JOIN);
    }

    /** Moves away what an interrupted start, or another group, has left. */
    private void clear() throws IOException {
        if (Files.exists(directory)) {
            Files.move(directory, directory.resolveSibling(directory.getFileName() + ".old-" + UUID.randomUUID()));
        }
    }

    private void requestFromLeader(Operation operation) throws IOException {
        Voters current = voters();
        for (String id : current.others()) {
            try {
                peers.get(current.address(id), new VoterRequest(operation, voters().self()), CHANGE_TIMEOUT);
                return;
            } catch (IOException notLeader) {
                LOG.debug("membership change not accepted by=[{}]", id, notLeader);
            }
        }
        throw new IOException("it has lost its state, and the other controllers have no leader that could add it again;"
                + " start all of them, and if most have lost their state, run 'pharos recover'");
    }

    private static final class Waiting extends IOException {
        private static final long serialVersionUID = 1L;

        Waiting(String message) {
            super(message);
        }
    }
}
