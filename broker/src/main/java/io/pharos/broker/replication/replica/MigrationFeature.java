package io.pharos.broker.replication.replica;

import static io.pharos.broker.core.request.RequestDescriptor.operator;

import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.replication.stream.ApacheMaster;
import io.pharos.broker.replication.stream.PromotionRecord;
import io.pharos.broker.storage.takeover.UnacknowledgedPops;
import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.migration.ApacheFence;
import io.pharos.protocol.internal.migration.GetMigrationStatus;
import io.pharos.protocol.internal.migration.MigrationStatus;
import io.pharos.protocol.internal.migration.MigrationStatus.Stage;
import io.pharos.protocol.internal.migration.TakeOverGroup;
import io.pharos.remoting.Handler;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A slave's part in {@code pharos migrate}: it reports its readiness, and replaces its Apache RocketMQ master. The
 * handlers run on the thread that copies the master's tables, so no older copy can follow the last one.
 */
public final class MigrationFeature implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationFeature.class);

    /** A request waits this long for the log, and scans it for as long. Both fit into a command's default timeout. */
    private static final Duration STEP = Duration.ofMillis(1_500);

    private final ReplicationFeature replication;
    private final PromotionRecord promotion;
    private final @Nullable FixedRole role;

    /** Belongs to the log of {@link #scanned}: a new connection may find another one. */
    private @Nullable UnacknowledgedPops pops;

    private @Nullable ApacheMaster scanned;

    public MigrationFeature(ReplicationFeature replication, PromotionRecord promotion) {
        this.replication = replication;
        this.promotion = promotion;
        role = replication.mode instanceof FixedRole fixed ? fixed : null;
        if (role != null && promotion.exists()) {
            role.replacedApacheMaster(promotion);
        }
    }

    @Override
    public void contribute(Contributions broker) {
        broker.requests(
                        operator(GetMigrationStatus.SPEC, Action.GET).onAnyReplica(),
                        operator(TakeOverGroup.SPEC, Action.UPDATE).onAnyReplica())
                .on(
                        replication.polling,
                        GetMigrationStatus.SPEC,
                        Handler.answering((request, exchange) -> Reply.ok(status().encode())))
                .on(replication.polling, TakeOverGroup.SPEC, Handler.answering((request, exchange) -> {
                    takeOver(request.register(), Who.of(exchange));
                    return Reply.OK;
                }));
        broker.onRecover(promotion::discardIfOutdated);
    }

    private MigrationStatus status() {
        if (promotion.exists() || replication.status().master()) {
            return MigrationStatus.of(promotion.isUnfinished() ? Stage.PROMOTED : Stage.MASTER, "");
        }
        ApacheMaster master = role == null ? null : role.apacheMaster();
        if (master == null) {
            return MigrationStatus.of(Stage.NOT_FOLLOWING, whyNotFollowing());
        }
        try {
            ConsumerOffsets offsets = master.offsets();
            long lag = catchUp(master);
            if (lag > 0) {
                return MigrationStatus.of(Stage.CATCHING_UP, lag + " bytes are left to copy");
            }
            if (pops == null || !master.equals(scanned)) {
                pops = new UnacknowledgedPops(replication.storage.store());
                scanned = master;
            }
            long began = replication.context.nowNanos();
            return pops.scan(offsets, () -> replication.context.nowNanos() - began < STEP.toNanos())
                    ? new MigrationStatus(Stage.READY, "", pops.bySubscription())
                    : MigrationStatus.of(Stage.CATCHING_UP, "it is searching the log for pop messages");
        } catch (IOException failure) {
            return MigrationStatus.of(Stage.CATCHING_UP, String.valueOf(failure.getMessage()));
        }
    }

    private String whyNotFollowing() {
        return role == null
                ? "it is in controller mode"
                : Objects.requireNonNullElse(replication.status().problem(), "its master is a Pharos broker");
    }

    private long catchUp(ApacheMaster master) throws IOException {
        return master.catchUp(condition -> replication.await(STEP, condition));
    }

    private void takeOver(boolean register, Who caller) {
        if (role == null) {
            throw cannotTakeOver(whyNotFollowing());
        }
        try {
            if (!promotion.exists()) {
                promote(role);
                Audit.changed("took over from Apache RocketMQ", "role", caller, "slave", "master");
            }
            if (!replication.storage.role().isMaster()) {
                throw cannotTakeOver("an earlier attempt failed halfway; restart this broker");
            }
            if (register && promotion.isUnfinished()) {
                promotion.recordRegistration();
                role.registerAsMaster();
            }
        } catch (IOException failure) {
            LOG.error("takeover from the Apache RocketMQ master failed", failure);
            throw cannotTakeOver(String.valueOf(failure.getMessage()));
        }
    }

    private void promote(FixedRole fixed) throws IOException {
        ApacheMaster master = fixed.apacheMaster();
        if (master == null) {
            throw cannotTakeOver(replication.status().master() ? "it is the master already" : whyNotFollowing());
        }
        Map<String, String> config = master.config();
        if (!new ApacheFence(config).isRetired()) {
            throw cannotTakeOver("its master is still in service; use 'pharos migrate'");
        }
        long lag = catchUp(master);
        if (lag > 0) {
            throw cannotTakeOver(lag + " bytes are left to copy");
        }
        master.clearDeletedQueues();
        // No record of the log has the tables, so they must be on disk before the role is.
        replication.storage.state().snapshots().write();
        promotion.record("SYNC_MASTER".equals(config.get("brokerRole")));
        try {
            // Apache RocketMQ 4 still delivers delayed messages. Those between this and the stream's end repeat.
            var unused = master.catchUpDelays(condition -> replication.await(STEP, condition));
        } catch (IOException | RequestFailed failure) {
            LOG.warn(
                    "last delay progress not copied, some delayed messages may repeat reason=[{}]", failure.toString());
        }
        pops = null;
        fixed.promote(promotion);
    }

    private static RequestFailed cannotTakeOver(String reason) {
        return new RequestFailed(ResponseCode.SERVICE_NOT_AVAILABLE, "this broker cannot take over: " + reason);
    }
}
