package io.pharos.broker.replication.stream;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.FetchLog;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.ha.internal.HaListener;
import io.pharos.remoting.ha.internal.HaSocket;
import io.pharos.server.peer.PeerHosts;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves Apache RocketMQ's slaves: each connection becomes a session of the {@link LogSender}. */
public final class ClassicMaster {
    private static final Logger LOG = LoggerFactory.getLogger(ClassicMaster.class);

    private final EventLoop loop;
    private final ReplicaLog log;
    private final LogSender sender;
    private final SlaveAdmission admission;
    private final GroupDirectory directory;
    private final LogLimiter logLimiter;

    /** Negative, unlike those of remoting connections. */
    private final AtomicLong connectionIds = new AtomicLong();

    public ClassicMaster(
            EventLoop loop,
            ReplicaLog log,
            LogSender sender,
            SlaveAdmission admission,
            GroupDirectory directory,
            Clock clock) {
        this.loop = loop;
        this.log = log;
        this.sender = sender;
        this.admission = admission;
        this.directory = directory;
        logLimiter = new LogLimiter(clock, "HA connections that ended", Duration.ofSeconds(10), 10);
    }

    /** Serves a connection until it ends. */
    public void serve(HaSocket socket) {
        long id = connectionIds.decrementAndGet();
        try {
            List<String> members = admit(socket.host());
            long first = socket.readOffset();
            // An empty slave reports 0, and accepts any start.
            long from = first == 0 ? log.start() : first;
            long session = loop.submit(() -> open(socket, id, members)).join();
            CompletableFuture<FetchLog.Batch> batch = fetch(new FetchLog(session, from, first), id);
            HaListener.spawn("ha-write", () -> write(socket, batch, new FetchLog(session, from, -1), id));
            while (!batch.isCompletedExceptionally()) {
                long stored = socket.readOffset();
                loop.submit(() -> report(session, id, stored)).join();
            }
        } catch (IOException | CompletionException failure) {
            ended(socket, failure);
        } finally {
            var unused = loop.submit(() -> close(id));
        }
    }

    /** The registered slaves on a host. */
    private List<String> admit(InetAddress host) throws IOException {
        List<String> registered = directory.slaves();
        List<String> members = registered.stream()
                .filter(slave -> PeerHosts.contains(PeerHosts.of(List.of(slave)), host))
                .toList();
        if (admission.isListed(host)) {
            return members;
        }
        if (members.isEmpty() || !admission.isOpenTo(host)) {
            admission.refused(host.getHostAddress(), registered);
        }
        if (members.isEmpty()) {
            throw new IOException(
                    "it is not a registered slave of this group; if it should replicate, add it to haAllow");
        }
        if (!admission.isOpenTo(host)) {
            throw new IOException("the HA port cannot check what the access rules ask for; add the slave to haAllow");
        }
        return members;
    }

    /** A host counts as no more copies than it has slaves, so a new connection replaces the oldest. */
    private long open(HaSocket socket, long id, List<String> members) {
        String host = socket.host().getHostAddress();
        long pharosSlaves = sender.sessions().stream()
                .filter(session -> members.contains(session.slave().address()))
                .count();
        long allowed = Math.max(members.size() - pharosSlaves, admission.isListed(socket.host()) ? 1 : 0);
        if (allowed == 0) {
            throw new RequestFailed(ResponseCode.NO_PERMISSION, "all registered slaves of its host are connected");
        }
        List<SlaveSession> earlier = sender.sessions().stream()
                .filter(session -> session.slave().id() == SlaveSession.Slave.CLASSIC
                        && session.slave().host().equals(host))
                .toList();
        earlier.stream()
                .limit(Math.max(0, earlier.size() + 1 - allowed))
                .forEach(session -> sender.close(session, "its host has connected again"));
        return sender.open(new SlaveSession.Slave(SlaveSession.Slave.CLASSIC, socket.peer(), host, 0, false, id), 0)
                .session();
    }

    private CompletableFuture<FetchLog.Batch> fetch(FetchLog request, long id) {
        return CompletableFuture.completedFuture(request).thenComposeAsync(same -> sender.fetch(same, id), loop);
    }

    private boolean report(long session, long id, long stored) {
        sender.report(sender.require(session, id), stored);
        return true;
    }

    private boolean close(long id) {
        sender.connectionClosed(id);
        return true;
    }

    private void write(HaSocket socket, CompletableFuture<FetchLog.Batch> first, FetchLog more, long id) {
        try (socket) {
            for (FetchLog.Batch batch = first.join(); ; batch = fetch(more, id).join()) {
                socket.writeData(batch.offset(), batch.bytes());
            }
        } catch (IOException | CompletionException failure) {
            LOG.debug("HA stream ended peer=[{}]", socket.peer(), failure);
        }
    }

    private void ended(HaSocket socket, Exception failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (logLimiter.allows()) {
            LOG.warn("HA connection closed peer=[{}] reason=[{}]", socket.peer(), cause.getMessage());
        }
    }
}
