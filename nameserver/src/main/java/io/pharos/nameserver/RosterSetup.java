package io.pharos.nameserver;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.Scheduler;
import io.pharos.nameserver.fellow.Fellows;
import io.pharos.nameserver.internal.Membership;
import io.pharos.nameserver.internal.RosterStore;
import io.pharos.nameserver.kv.KvStore;
import io.pharos.nameserver.route.Routes;
import io.pharos.protocol.internal.roster.RosterEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Connects the roster to the data directory, the peers and the metrics. */
record RosterSetup(RosterStore store, Membership membership, KvStore kv) {
    /** A burst of registrations costs one write. */
    private static final Duration SAVE_PERIOD = Duration.ofMillis(200);

    /** Brokers choose their names, so the series that carry them need a bound. */
    private static final int MAX_SERIES = 10;

    /** {@code disk} may block. A failed write shows as its failing job. */
    static RosterSetup open(
            Path directory,
            KvStore kv,
            Routes routes,
            Fellows peers,
            NameServerMetrics metrics,
            Clock clock,
            Scheduler disk)
            throws IOException {
        RosterStore store = RosterStore.open(directory, FileOps.system(), clock);
        Membership membership = new Membership(store, routes, clock);
        peers.share(store);
        routes.useRoster(name -> store.find(name)
                .filter(group -> group.state() == RosterEntry.State.MEMBER)
                .isPresent());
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
        RosterSetup setup = new RosterSetup(store, membership, kv);
        disk.every(SAVE_PERIOD, () -> {
            membership.evictOutdated();
            setup.save();
        });
        return setup;
    }

    void save() {
        try {
            store.save();
            membership.outdatedGroups().save(kv);
        } catch (IOException failure) {
            throw new UncheckedIOException("the roster cannot be stored; check the disk", failure);
        }
    }
}
