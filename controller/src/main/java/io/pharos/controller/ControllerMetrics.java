package io.pharos.controller;

import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.server.ServerMetrics;
import java.util.List;
import java.util.function.ToLongFunction;

/** The state of each broker group, as this controller has applied it. */
final class ControllerMetrics {
    private ControllerMetrics() {}

    static void register(ServerMetrics metrics, ControllerState state) {
        perGroup(
                metrics,
                state,
                "pharos_controller_master_id",
                "Id of the group's master; 0 for none.",
                BrokerGroupState::masterId);
        perGroup(
                metrics,
                state,
                "pharos_controller_master_epoch",
                "Grows with each election.",
                BrokerGroupState::masterEpoch);
        perGroup(
                metrics,
                state,
                "pharos_controller_sync_state_set_size",
                "Members of the sync state set.",
                group -> group.syncStateSet().size());
    }

    private static void perGroup(
            ServerMetrics metrics,
            ControllerState state,
            String name,
            String help,
            ToLongFunction<BrokerGroupState> value) {
        metrics.gauges(
                name,
                help,
                List.of("broker_name"),
                all -> state.all().forEach(group -> all.call((double) value.applyAsLong(group), group.name())));
    }
}
