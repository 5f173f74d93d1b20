package io.pharos.admin.internal.doctor;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.storage.StorageAdmin;
import io.pharos.admin.internal.storage.StorageProblem;
import io.pharos.protocol.internal.storage.StorageStatus;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Checks tiered storage, the holds of groups and the retention's clock of a master. */
final class StorageChecks {
    private static final String WINDOW_KEY = "tieredWindowSeconds";

    private StorageChecks() {}

    static List<Finding> examine(BrokerClient broker, KeyValues config) {
        // Apache RocketMQ has neither the key nor the request.
        StorageStatus status =
                config.has(WINDOW_KEY) ? StorageAdmin.read(broker, null, 0).orElse(null) : null;
        if (status == null) {
            return List.of();
        }
        Stream<Finding> faults = Stream.concat(
                        StorageProblem.of(status).stream(),
                        StorageProblem.ofUploadLag(status, Duration.ofSeconds(config.number(WINDOW_KEY))).stream())
                .map(found -> new Finding(Finding.Check.STORAGE, broker.name(), found.problem(), found.remedy()));
        return Stream.concat(faults, status.holds().stream().map(hold -> ofHold(broker, hold)))
                .toList();
    }

    private static Finding ofHold(BrokerClient broker, StorageStatus.Hold hold) {
        StorageProblem found = StorageProblem.of(hold);
        return Finding.ofGroup(Finding.Check.STORAGE, hold.group(), broker + ": " + found.problem(), found.remedy())
                .inTopic(hold.topic());
    }
}
