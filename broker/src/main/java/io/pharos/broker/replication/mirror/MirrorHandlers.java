package io.pharos.broker.replication.mirror;

import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.message.StoreResponses;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.request.Resource;
import io.pharos.broker.replication.mirror.MirrorFeature.Running;
import io.pharos.broker.replication.stream.ReplicationStatus;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.mirror.ActiveRegion;
import io.pharos.protocol.internal.mirror.DeleteSavedTail;
import io.pharos.protocol.internal.mirror.GetGroupMembers;
import io.pharos.protocol.internal.mirror.GetMirrorStatus;
import io.pharos.protocol.internal.mirror.GetRegion;
import io.pharos.protocol.internal.mirror.ReadSavedTail;
import io.pharos.protocol.internal.mirror.RemoveStandby;
import io.pharos.protocol.internal.mirror.SwitchRegion;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.remoting.WorkerPool;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import io.pharos.store.StoreRefused;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The requests of mirroring. A broker without a region refuses them. */
final class MirrorHandlers {
    private final MirrorFeature mirror;

    /** Work on the disk. */
    private interface Reading {
        Reply run() throws IOException;
    }

    MirrorHandlers(MirrorFeature mirror) {
        this.mirror = mirror;
    }

    void contribute(Contributions broker) {
        WorkerPool pool = broker.pool(Pool.ADMIN);
        broker.requests(
                        RequestDescriptor.replica(GetRegion.SPEC, Action.GET).withoutRateLimit(),
                        RequestDescriptor.replica(GetGroupMembers.SPEC, Action.GET),
                        RequestDescriptor.query(GetMirrorStatus.SPEC),
                        RequestDescriptor.operator(SwitchRegion.SPEC, Action.UPDATE)
                                .onAnyReplica(),
                        RequestDescriptor.operator(RemoveStandby.SPEC, Action.UPDATE),
                        onTail(ReadSavedTail.SPEC),
                        onTail(DeleteSavedTail.SPEC))
                .onEventLoop(GetRegion.SPEC, Handler.answering(this::region))
                .on(pool, GetGroupMembers.SPEC, Handler.answering(this::members))
                .on(pool, GetMirrorStatus.SPEC, (request, exchange) -> status())
                .onEventLoop(SwitchRegion.SPEC, this::switchRegion)
                .onEventLoop(RemoveStandby.SPEC, this::removeStandby)
                .on(pool, ReadSavedTail.SPEC, Handler.answering((request, exchange) -> onDisk(() -> readTail(request))))
                .on(pool, DeleteSavedTail.SPEC, Handler.answering(this::deleteTail));
    }

    /** A tail has the messages of all topics, so a right on the cluster alone must not reveal or delete them. */
    private static <Q extends Request> RequestDescriptor<Q> onTail(RequestSpec<Q> spec) {
        return RequestDescriptor.operator(spec, Action.UPDATE)
                .on(request -> List.of(Resource.topic(Resource.ALL), Resource.CLUSTER))
                .topicsNeed(Action.GET)
                .onAnyReplica();
    }

    private Reply region(GetRegion request, Exchange exchange) {
        Running running = mirror.require();
        return Reply.ok(running.region()
                .report(running.replica().group())
                .admitting(running.admits().test(exchange))
                .encode());
    }

    private Reply members(GetGroupMembers request, Exchange exchange) {
        if (!mirror.require().admits().test(exchange)) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    "only a replica may list all members; add its address to haAllow, or give all brokers a peerAccessKey");
        }
        return Reply.ok(mirror.transfer.members().export());
    }

    private static <T> CompletableFuture<T> onLoop(Running running, Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, running.context()::execute);
    }

    private CompletionStage<Reply> status() {
        Running running = mirror.require();
        MirroredReplica replica = running.replica();
        GetMirrorStatus.Log log;
        List<GetMirrorStatus.Tail> tails;
        try {
            log = describeLog(replica);
            tails = mirror.tails.list();
        } catch (IOException failure) {
            throw diskFailure(failure);
        }
        return onLoop(running, () -> {
            Region region = running.region();
            ReplicationStatus status = replica.status();
            BrokerGroupState group = replica.group();
            ActiveRegion next = region.movingTo();
            GetMirrorStatus.Role role = status.master() ? GetMirrorStatus.Role.MASTER : GetMirrorStatus.Role.SLAVE;
            String problem = Stream.of(
                            region.conflict(), status.problem(), status.master() ? region.lagRefusal() : null)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse("");
            return Reply.ok(new GetMirrorStatus.Status(
                            region.report(group),
                            status.id(),
                            region.isStandby(group) ? GetMirrorStatus.Role.STANDBY : role,
                            replica.controllers(),
                            group == null ? 0 : group.minInSync(),
                            Build.CURRENT.featureLevel(),
                            next == null ? "" : next.name(),
                            problem,
                            log,
                            mirror.standbys(),
                            tails)
                    .encode());
        });
    }

    private GetMirrorStatus.Log describeLog(MirroredReplica replica) throws IOException {
        ReplicaLog log = mirror.storage.store().log();
        long last = log.lastRecord();
        long[] millis = {-1};
        if (last >= log.start()) {
            log.scan(last, log.end(), record -> millis[0] = record.storeMillis());
        }
        StandbyRole standby = replica.standby();
        return new GetMirrorStatus.Log(
                replica.lastEpoch(),
                log.end(),
                millis[0],
                standby == null ? -1 : standby.lastMasterEnd(),
                standby == null ? -1 : standby.silentMillis(),
                standby != null && mirror.storage.state().isAheadOf(log.end()));
    }

    private CompletionStage<Reply> switchRegion(SwitchRegion request, Exchange exchange) {
        Running running = mirror.require();
        Who caller = Who.of(exchange);
        return onLoop(running, () -> {
            running.replica().switchTo(request.region(), request.dryRun());
            if (!request.dryRun()) {
                Audit.changed(
                        "region switched", "region", caller, running.region().name(), request.region());
            }
            return Reply.OK;
        });
    }

    private CompletionStage<Reply> removeStandby(RemoveStandby request, Exchange exchange) {
        String address = request.address();
        String problem = mirror.standbys().stream()
                .filter(standby -> standby.address().equals(address))
                .findFirst()
                .map(standby -> standby.connected() ? " is connected; stop it first" : "")
                .orElse(" is not a standby of this group; see 'pharos mirror status'");
        if (!problem.isEmpty()) {
            throw new RequestFailed(ResponseCode.INVALID_PARAMETER, Quoted.bounded(address) + problem);
        }
        Who caller = Who.of(exchange);
        try {
            return mirror.storage
                    .state()
                    .commit(mirror.state, MirrorState.removeStandby(address))
                    .handle((appended, failure) -> {
                        var unused = StoreResponses.outcome(appended, failure);
                        Audit.changed("standby removed", address, caller, "standby", "nothing");
                        return Reply.OK;
                    });
        } catch (StoreRefused refused) {
            throw StoreResponses.of(refused);
        }
    }

    private Reply readTail(ReadSavedTail request) throws IOException {
        byte[] records = mirror.tails.read(request.name(), request.position());
        List<String> deleted = request.position() == 0 ? mirror.tails.deletedSince(request.name()) : List.of();
        return new Reply(
                ResponseCode.SUCCESS,
                null,
                ExtFields.of(ReadSavedTail.DELETED_TOPICS, String.join(",", deleted)),
                ByteBuffer.wrap(records));
    }

    private Reply deleteTail(DeleteSavedTail request, Exchange exchange) {
        return onDisk(() -> {
            if (mirror.tails.delete(request.name())) {
                Audit.changed("saved tail deleted", request.name(), Who.of(exchange), "saved", "nothing");
            }
            return Reply.OK;
        });
    }

    private static Reply onDisk(Reading work) {
        try {
            return work.run();
        } catch (NoSuchFileException missing) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER, "there is no such saved tail; 'pharos mirror status' lists them");
        } catch (IOException failure) {
            throw diskFailure(failure);
        }
    }

    private static RequestFailed diskFailure(IOException failure) {
        return new RequestFailed(ResponseCode.SYSTEM_ERROR, failure.getMessage() + "; check this broker's disk");
    }
}
