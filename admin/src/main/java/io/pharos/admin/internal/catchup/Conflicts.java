package io.pharos.admin.internal.catchup;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.catalog.GetCatalogStatus;
import io.pharos.protocol.internal.catalog.GetCatalogStatus.Conflict;
import io.pharos.protocol.internal.catalog.ResolveConflict;
import java.util.List;

/** The missed changes on which one broker group waits for an operator. */
public record Conflicts(BrokerClient broker) {

    /** Lets the group catch up first. Apache RocketMQ has none. */
    public List<Conflict> list() {
        return broker.client()
                .find(
                        broker.ref().address(),
                        new GetCatalogStatus(true, true),
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        GetCatalogStatus.Status::decode)
                .map(status -> status.details().conflicts())
                .orElse(List.of());
    }

    /** Applies a change, or declines it for good. */
    public List<Outcome> resolve(Conflict conflict, boolean keep) {
        ResolveConflict request = new ResolveConflict(conflict.isGroup(), conflict.name(), conflict.stamp(), keep);
        return ChangeExecutor.run(ChangePlan.onServers(
                broker.client(),
                List.of(broker.name()),
                name -> Step.call(broker, request, (keep ? "declined " : "applied ") + conflict.change())
                        .verifiedBy(() -> list().stream()
                                .noneMatch(left ->
                                        left.name().equals(conflict.name()) && left.stamp() == conflict.stamp()))));
    }
}
