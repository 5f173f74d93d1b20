package io.pharos.nameserver;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.Scheduler;
import io.pharos.nameserver.fence.FenceStore;
import io.pharos.nameserver.roster.RosterService;
import io.pharos.nameserver.roster.RosterStore;
import io.pharos.nameserver.route.BrokerIdentity;
import io.pharos.nameserver.route.Routes;
import io.pharos.protocol.extension.FenceDecision;
import io.pharos.protocol.extension.FenceKey;
import io.pharos.protocol.internal.roster.RosterEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Connects the roster to the data directory, the fences and the metrics. */
record RosterSetup(RosterStore store, RosterService membership) {
    /** A burst of registrations costs one write. */
    private static final Duration SAVE_PERIOD = Duration.ofMillis(200);

    /** Brokers choose their names, so the series that carry them need a bound. */
    private static final int MAX_SERIES = 10;

    /** {@code disk} may block. A failed write shows as its failing job. */
    static RosterSetup open(
            Path directory, FenceStore fences, Routes routes, NameServerMetrics metrics, Clock clock, Scheduler disk)
            throws IOException {
        RosterStore store = RosterStore.open(directory, FileOps.system(), clock);
        RosterService membership =
                new RosterService(store, routes, clock, (name, next) -> moveFences(fences, name, next));
        routes.useRoster(name -> store.current().isIn(name, RosterEntry.State.MEMBER));
        metrics.damaged("roster", store.corruptFiles());
        metrics.gauges(
                "pharos_missing_broker_groups",
                "1 for each broker group of the roster that has no registered replica, and was not drained or removed.",
                List.of("cluster", "broker"),
                values -> membership.missing().stream()
                        .limit(MAX_SERIES)
                        .forEach(group -> values.call(1, group.cluster(), group.name())));
        metrics.gauges(
                "pharos_duplicate_brokers",
                "1 for each pair of running brokers with the same name and id.",
                List.of("broker", "addresses"),
                values -> membership.duplicates().stream()
                        .limit(MAX_SERIES)
                        .forEach(pair -> values.call(1, pair.name(), pair.address() + " " + pair.otherAddress())));
        metrics.gauges(
                "pharos_replaced_broker_stores",
                "1 for each broker group whose master has another store than the roster has recorded.",
                List.of("cluster", "broker"),
                values -> store.groups().stream()
                        .filter(group -> group.lostStore() != null)
                        .limit(MAX_SERIES)
                        .forEach(group -> values.call(1, group.cluster(), group.name())));
        RosterSetup setup = new RosterSetup(store, membership);
        disk.every(SAVE_PERIOD, () -> {
            membership.evictOutdated();
            setup.save();
        });
        return setup;
    }

    /** After a failure, the next registration moves the rest. */
    private static void moveFences(FenceStore fences, String name, BrokerIdentity next) {
        try {
            for (FenceDecision fence : fences.inForce()) {
                if (fence.key().brokerName().equals(name)) {
                    FenceKey moved = new FenceKey(fence.key().topic(), next.cluster(), next.brokerName());
                    fences.stop(moved, fence.by(), fence.reason(), fence.expiresAtMillis());
                    fences.allow(List.of(fence.key()), fence.by(), "the group has a new name");
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("the fences cannot be stored; check the disk", failure);
        }
    }

    void save() {
        try {
            store.save();

        } catch (IOException failure) {
            throw new UncheckedIOException("the roster cannot be stored; check the disk", failure);
        }
    }
}
