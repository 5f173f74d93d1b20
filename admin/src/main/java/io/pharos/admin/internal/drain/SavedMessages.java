package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.mirror.MirrorSearch;
import java.util.ArrayList;
import java.util.List;

/** Finds the messages that a promotion has left outside the queues. Only the replicas of the old region have them. */
final class SavedMessages {
    private SavedMessages() {}

    /** Adds a warning for each replica that does not respond. */
    static List<Blocker> find(BrokerClient broker, KeyValues config, List<String> warnings) {
        List<Blocker> blockers = new ArrayList<>();
        if (config.values().getOrDefault("mirrorRegion", "").isBlank()) {
            return blockers;
        }
        String remedy = "send them with 'pharos mirror recover " + broker.name()
                + " --resend' while the broker accepts writes, or delete them with --discard";
        MirrorSearch.around(broker).ifPresent(mirror -> {
            mirror.statuses().forEach((address, status) -> {
                if (!status.tails().isEmpty()) {
                    blockers.add(Blocker.of(
                            Blocker.Kind.UNCONSUMED,
                            "replica " + address,
                            0,
                            "has saved messages that the active region lacks; " + remedy));
                }
            });
            mirror.failures()
                    .keySet()
                    .forEach(
                            address -> warnings.add(
                                    "the replica " + address
                                            + " could not be checked; after a promotion, it may have messages that the active region lacks"));
        });
        return blockers;
    }
}
