package io.pharos.broker.replication.stream;

import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.protocol.broker.GetBrokerConfig;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.protocol.route.KvTable;
import io.pharos.remoting.ha.internal.HaListener;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A slave with a fixed role: finds its master, of either kind, and follows it until its log no longer matches. */
public final class FixedSlave {
    private static final Logger LOG = LoggerFactory.getLogger(FixedSlave.class);
    private static final Duration RETRY = Duration.ofMillis(300);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration MISMATCH_RETRY = Duration.ofSeconds(10);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final ReplicaContext context;
    private final BrokerConfig config;
    private final GroupDirectory directory;
    private final SlaveState state;
    private final ApacheMaster.Tables tables;
    private final Runnable registerAgain;
    private final CompletableFuture<Exception> stopped = new CompletableFuture<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile CompletableFuture<Exception> session = new CompletableFuture<>();
    private volatile RegisterBroker.Answer registration = new RegisterBroker.Answer(null, null);
    private volatile @Nullable String master;
    private volatile @Nullable Follower follower;
    private volatile @Nullable ApacheMaster apache;
    private volatile CompletableFuture<Boolean> nextRegistration = new CompletableFuture<>();
    private volatile String problem = "connecting to the master";

    /**
     * Creates a slave.
     *
     * @param registerAgain asks the name servers for a response to {@link #registered}
     */
    public FixedSlave(
            ReplicaContext context,
            BrokerConfig config,
            GroupDirectory directory,
            SlaveState state,
            ApacheMaster.Tables tables,
            Runnable registerAgain) {
        this.context = context;
        this.config = config;
        this.directory = directory;
        this.state = state;
        this.tables = tables;
        this.registerAgain = registerAgain;
    }

    public void registered(RegisterBroker.Answer response) {
        if (response.masterAddr() != null) {
            registration = response;
            nextRegistration.complete(true);
        }
    }

    public void start() {
        context.log().onAdvance(() -> {
            Follower current = follower;
            if (current != null) {
                current.logAdvanced();
            }
        });
        HaListener.spawn("slave", () -> {
            try {
                run();
            } finally {
                ended.complete(true);
            }
        });
    }

    private void run() {
        boolean waiting = false;
        while (!stopped.isDone()) {
            Duration pause = RETRY;
            try {
                follow();
            } catch (LogMismatchException mismatch) {
                if (!mismatch.isTemporary() || !waiting) {
                    LOG.error("replication stopped reason=[{}]", mismatch.getMessage());
                }
                problem = String.valueOf(mismatch.getMessage());
                if (!mismatch.isTemporary()) {
                    return;
                }
                waiting = true;
                pause = MISMATCH_RETRY;
            } catch (IOException | RuntimeException failure) {
                String reason = "not connected to the master: " + failure.getMessage();
                if (!reason.equals(problem) && !stopped.isDone()) {
                    LOG.warn("replication is interrupted reason=[{}]", reason);
                }
                problem = reason;
            }
            var unused = stopped.copy()
                    .completeOnTimeout(new IOException(), pause.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    private void follow() throws IOException {
        String address = directory.master();
        master = address;
        follower = null;
        apache = null;
        if (address == null) {
            throw new IOException("no master of " + config.identity().name() + " is registered with the name servers");
        }
        String direct = onReplicationNetwork(address);
        if (direct != null) {
            master = direct;
            followPharos(direct);
            return;
        }
        ApacheMaster candidate = new ApacheMaster(address, context.peers(), context.log(), tables);
        if (!candidate.isApache()) {
            followPharos(address);
            return;
        }
        state.setMasterIsApache(true);
        apache = candidate;
        if (!stopped.isDone()) {
            candidate.follow(haAddress(address), Duration.ofMillis(config.get(ReplicationKeys.HA_TIMEOUT)));
        }
    }

    /**
     * A Pharos master's port on the host of its HA address, if that is another host and responds; otherwise null. So the log
     * travels over the network of {@code brokerIP2} or {@code haMasterAddress}, as in Apache RocketMQ.
     */
    private @Nullable String onReplicationNetwork(String address) {
        String ha = config.get(ReplicationKeys.HA_MASTER_ADDRESS);
        if (ha.isBlank()) {
            if (!address.equals(registration.masterAddr())) {
                CompletableFuture<Boolean> response = new CompletableFuture<>();
                nextRegistration = response;
                registerAgain.run();
                var unused = response.completeOnTimeout(false, RETRY.toMillis(), TimeUnit.MILLISECONDS)
                        .join();
            }
            RegisterBroker.Answer known = registration;
            ha = address.equals(known.masterAddr()) ? known.haServerAddr() : null;
        }
        if (ha == null || ha.lastIndexOf(':') < 0) {
            return null;
        }
        String direct = ha.substring(0, ha.lastIndexOf(':')) + address.substring(address.lastIndexOf(':'));
        if (direct.equals(address)) {
            return null;
        }
        try {
            return isThisGroupsMaster(direct) ? direct : null;
        } catch (IOException unreachable) {
            LOG.debug("the master's port is not open on its HA host address=[{}]", direct, unreachable);
            return null;
        }
    }

    /** Behind mapped ports, the same port on another host may belong to another broker. */
    private boolean isThisGroupsMaster(String address) throws IOException {
        Command settings = context.peers().get(address, new GetBrokerConfig(), PROBE_TIMEOUT);
        Command runtime = context.peers().get(address, new GetBrokerRuntimeInfo(), PROBE_TIMEOUT);
        String name = "brokerName=" + config.identity().name();
        return StandardCharsets.UTF_8.decode(settings.body()).toString().lines().anyMatch(name::equals)
                && "master".equals(KvTable.decode(runtime.body()).table().get(RuntimeKeys.ROLE));
    }

    private String haAddress(String address) throws IOException {
        String configured = config.get(ReplicationKeys.HA_MASTER_ADDRESS);
        RegisterBroker.Answer known = registration;
        if (!configured.isBlank()) {
            return configured;
        }
        // A master may come back with another HA port, so each attempt gets a fresh response.
        registration = new RegisterBroker.Answer(null, null);
        if (!address.equals(known.masterAddr()) || known.haServerAddr() == null) {
            registerAgain.run();
            throw new IOException("waiting for the name servers to give its HA address");
        }
        return known.haServerAddr();
    }

    private void followPharos(String address) throws IOException {
        state.setMasterIsApache(false);
        CompletableFuture<Exception> end = new CompletableFuture<>();
        session = end;
        Follower next = new Follower(context, address, state, null, end::complete);
        follower = next;
        if (stopped.isDone()) {
            return;
        }
        next.start(new OpenReplication(
                config.identity().name(), config.get(ReplicationKeys.BROKER_ID), config.address(), 0, 0, false));
        Exception reason = end.join();
        next.stop();
        throw reason instanceof IOException failure ? failure : new IOException(reason.getMessage(), reason);
    }

    /** The Apache RocketMQ master that this slave is following now; otherwise null. */
    public @Nullable ApacheMaster apacheMaster() {
        ApacheMaster current = apache;
        return current != null && current.isFollowing() && !stopped.isDone() ? current : null;
    }

    /** Copies the tables of an Apache RocketMQ master. Blocks. */
    public void pollTables() {
        ApacheMaster current = apacheMaster();
        try {
            if (current != null) {
                current.poll();
            }
        } catch (IOException | RequestFailed failure) {
            LOG.warn("the master's tables were not copied reason=[{}]", failure.getMessage());
        }
    }

    public ReplicationStatus status() {
        Follower pharos = follower;
        ApacheMaster classic = apache;
        long end = -1;
        if (pharos != null && pharos.isFollowing()) {
            end = pharos.masterEnd();
        } else if (classic != null && classic.isFollowing()) {
            end = classic.end();
        }
        String trouble = end < 0 ? problem : null;
        if (end - context.log().end() > config.get(ReplicationKeys.MAX_GAP)) {
            trouble = "catching up with the master";
        }
        return new ReplicationStatus(false, config.get(ReplicationKeys.BROKER_ID), 0, master, end, List.of(), trouble);
    }

    /** Returns whether the slave has stopped appending in time. */
    public boolean stop() {
        IOException stopping = new IOException("the broker is stopping");
        stopped.complete(stopping);
        session.complete(stopping);
        ApacheMaster current = apache;
        if (current != null) {
            current.stop();
        }
        return ended.completeOnTimeout(false, STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
