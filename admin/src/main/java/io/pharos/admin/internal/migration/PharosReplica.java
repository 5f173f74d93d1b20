package io.pharos.admin.internal.migration;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.internal.migration.GetMigrationStatus;
import io.pharos.protocol.internal.migration.MigrationStatus;
import io.pharos.protocol.internal.migration.TakeOverGroup;
import java.time.Duration;
import java.util.function.Predicate;

/** The Pharos side of a migration. */
record PharosReplica(BrokerClient broker) {
    String address() {
        return broker.ref().address();
    }

    MigrationStatus status() {
        return broker.read(new GetMigrationStatus(), MigrationStatus::decode);
    }

    /** The first status that meets a condition, or the last one at the timeout. */
    MigrationStatus await(Duration timeout, Predicate<MigrationStatus> condition) {
        return broker.client().poller().until(timeout, this::status, condition);
    }

    /** Throws {@link AdminException} if it cannot take over now. */
    void takeOver(boolean register) {
        broker.call(new TakeOverGroup(register));
    }
}
