package io.pharos.broker.replication.stream;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.FetchLog;
import io.pharos.protocol.internal.replication.FetchRecord;
import io.pharos.protocol.internal.replication.FetchSnapshot;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.RequestTable;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The requests of Pharos slaves. */
public final class MasterHandlers {
    private final String group;
    private final Executor io;
    private final LogSender sender;
    private final SnapshotExport export;
    private final SlaveAdmission admission;
    private final ReplicaLevels levels;
    private volatile @Nullable Standbys standbys;

    /** The sender for standbys, and a check that throws {@link RequestFailed} for one that may not follow. */
    public record Standbys(LogSender sender, Consumer<OpenReplication> check) {}

    /**
     * Creates the handlers.
     *
     * @param io for name lookups and snapshots
     */
    public MasterHandlers(
            String group,
            Executor io,
            LogSender sender,
            SnapshotExport export,
            SlaveAdmission admission,
            ReplicaLevels levels) {
        this.group = group;
        this.io = io;
        this.sender = sender;
        this.export = export;
        this.admission = admission;
        this.levels = levels;
    }

    /**
     * Enters the handlers.
     *
     * @param members the addresses that the slave with an id may have; may block
     */
    public void enter(RequestTable.Builder table, LongFunction<List<String>> members) {
        table.on(io, OpenReplication.SPEC, (request, exchange) -> open(request, exchange, members))
                .onEventLoop(FetchLog.SPEC, this::fetch)
                .onEventLoop(FetchSnapshot.SPEC, this::snapshot)
                .onEventLoop(FetchRecord.SPEC, this::record);
    }

    private CompletionStage<Reply> open(
            OpenReplication request, Exchange exchange, LongFunction<List<String>> members) {
        if (!request.group().equals(group) || request.id() <= 0 || Names.addressProblem(request.address()) != null) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "this broker belongs to group " + group
                            + "; a slave needs that brokerName, a brokerId above 0 and an address");
        }
        if (!request.isStandby()) {
            admission.check(exchange, () -> members.apply(request.id()));
        }
        LogSender chosen = request.isStandby() ? admitStandby(request, exchange) : sender;
        levels.admit(request);
        Connection connection = exchange.connection();
        SlaveSession.Slave slave = SlaveSession.Slave.of(request, connection.host(), connection.id());
        return CompletableFuture.supplyAsync(
                () -> {
                    Reply reply = Reply.ok(chosen.open(slave, request.epoch()).encode());
                    if (!connection.isOpen()) {
                        chosen.connectionClosed(connection.id());
                    }
                    return reply;
                },
                chosen::execute);
    }

    /** Accepts standbys from now on. */
    public void serve(Standbys other) {
        standbys = other;
    }

    private LogSender admitStandby(OpenReplication request, Exchange exchange) {
        Standbys other = standbys;
        if (other == null) {
            throw new RequestFailed(ResponseCode.NO_PERMISSION, "the master has no region; set its mirrorRegion");
        }
        if (!admission.isTrusted(exchange)) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    Quoted.bounded(exchange.connection().host())
                            + " may not follow as a standby; add it to haAllow of this region's brokers, or give all"
                            + " brokers a peerAccessKey");
        }
        other.check.accept(request);
        return other.sender;
    }

    private Stream<LogSender> senders() {
        return Stream.concat(Stream.of(sender), Stream.ofNullable(standbys).map(Standbys::sender));
    }

    private LogSender senderOf(long session) {
        Standbys other = standbys;
        return other != null && other.sender.has(session) ? other.sender : sender;
    }

    private CompletableFuture<SlaveSession> require(long key, Exchange exchange) {
        LogSender owner = senderOf(key);
        return CompletableFuture.supplyAsync(
                () -> owner.require(key, exchange.connection().id()), owner::execute);
    }

    private CompletionStage<Reply> fetch(FetchLog request, Exchange exchange) {
        long connectionId = exchange.connection().id();
        LogSender owner = senderOf(request.session());
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(
                        same -> {
                            levels.recheck(owner.require(same.session(), connectionId)
                                    .slave()
                                    .id());
                            return owner.fetch(same, connectionId);
                        },
                        owner::execute)
                .thenApply(batch -> new Reply(
                        ResponseCode.SUCCESS, null, FetchLog.responseFields(owner.logStart()), batch.encoded()));
    }

    private CompletionStage<Reply> snapshot(FetchSnapshot request, Exchange exchange) {
        return require(request.session(), exchange).thenApplyAsync(session -> Reply.ok(export.fetch(request)), io);
    }

    private CompletionStage<Reply> record(FetchRecord request, Exchange exchange) {
        LogSender owner = senderOf(request.session());
        return require(request.session(), exchange)
                .thenApplyAsync(
                        session -> Reply.ok(
                                owner.copyRecord(session, request.offset()).encode()),
                        io);
    }

    /** Ends the sessions of a connection. Thread-safe. */
    public void connectionClosed(long connectionId) {
        senders().filter(LogSender::hasSessions).forEach(each -> each.connectionClosedLater(connectionId));
    }

    /** Deletes the snapshots of sessions that stream or have ended. */
    public void discardSnapshots() {
        for (long key : export.sessions()) {
            if (!senderOf(key).isPreparing(key)) {
                io.execute(() -> export.discard(key));
            }
        }
    }
}
