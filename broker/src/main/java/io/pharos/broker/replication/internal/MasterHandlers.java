package io.pharos.broker.replication.internal;

import io.pharos.base.EventLoop;
import io.pharos.protocol.frame.ExtFields;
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
import java.util.function.LongFunction;

/** The requests of Pharos slaves. */
public final class MasterHandlers {
    private final String group;
    private final EventLoop loop;
    private final Executor io;
    private final LogSender sender;
    private final SnapshotExport export;
    private final SlaveAdmission admission;
    private final ReplicaLevels levels;

    /**
     * Creates the handlers.
     *
     * @param io for name lookups and snapshots
     */
    public MasterHandlers(
            String group,
            EventLoop loop,
            Executor io,
            LogSender sender,
            SnapshotExport export,
            SlaveAdmission admission,
            ReplicaLevels levels) {
        this.group = group;
        this.loop = loop;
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
        admission.check(exchange, () -> members.apply(request.id()));
        levels.admit(request);
        Connection connection = exchange.connection();
        SlaveSession.Slave slave = new SlaveSession.Slave(
                request.id(),
                request.address(),
                connection.host(),
                request.incarnation(),
                request.learner(),
                connection.id());
        return loop.submit(() -> {
            Reply reply = Reply.ok(sender.open(slave, request.epoch()).encode());
            if (!connection.isOpen()) {
                sender.connectionClosed(connection.id());
            }
            return reply;
        });
    }

    private CompletionStage<Reply> fetch(FetchLog request, Exchange exchange) {
        long connectionId = exchange.connection().id();
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(
                        same -> {
                            levels.recheck(sender.require(same.session(), connectionId)
                                    .slave()
                                    .id());
                            return sender.fetch(same, connectionId);
                        },
                        loop)
                .thenApply(batch -> new Reply(ResponseCode.SUCCESS, null, ExtFields.EMPTY, batch.encoded()));
    }

    private CompletionStage<Reply> snapshot(FetchSnapshot request, Exchange exchange) {
        return loop.submit(() ->
                        sender.require(request.session(), exchange.connection().id()))
                .thenApplyAsync(session -> Reply.ok(export.fetch(request)), io);
    }

    private CompletionStage<Reply> record(FetchRecord request, Exchange exchange) {
        return loop.submit(() ->
                        sender.require(request.session(), exchange.connection().id()))
                .thenApplyAsync(
                        session -> Reply.ok(
                                sender.copyRecord(session, request.offset()).encode()),
                        io);
    }

    /** Deletes the snapshots of sessions that stream or have ended. Runs on the loop. */
    public void discardSnapshots() {
        for (long key : export.sessions()) {
            if (sender.sessions().stream().noneMatch(session -> session.key == key && session.cursor < 0)) {
                io.execute(() -> export.discard(key));
            }
        }
    }
}
