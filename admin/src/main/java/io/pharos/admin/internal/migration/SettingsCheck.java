package io.pharos.admin.internal.migration;

import io.pharos.admin.internal.cluster.ApacheFeatures;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.storage.StorageSettings;
import io.pharos.protocol.internal.migration.ApacheFence;
import java.util.List;
import java.util.stream.Stream;

/** Compares the two brokers' configurations. A migration copies no setting. */
record SettingsCheck(KeyValues apache, KeyValues pharos) {
    private static final String REMEDY = "change the Pharos broker's file, and restart it";

    /** Clients notice a difference in these. */
    private static final List<String> BEHAVIOR = List.of(
            "autoCreateTopicEnable",
            "autoCreateSubscriptionGroup",
            "defaultMessageRequestMode",
            "flushDiskType",
            "maxMessageSize",
            "priorityOrderAsc",
            "timerMaxDelaySec",
            "traceTopicEnable",
            "transactionCheckMax");

    void run(Findings findings) {
        Findings.add(
                findings.losses(),
                "features whose pending messages cannot be counted or copied",
                ApacheFeatures.opaque(apache),
                "make sure that nothing is pending there");
        Findings.add(
                findings.losses(),
                "messages that only a store plugin has, such as those in a tiered store",
                Stream.of(apache.values().getOrDefault("messageStorePlugIn", ""))
                        .filter(name -> !name.isBlank())
                        .toList(),
                "make sure that no group needs them, or use 'pharos drain'");

        Findings.add(
                findings.losses(),
                "pending delayed messages and retries would get other delays",
                differences(Stream.of("messageDelayLevel")),
                REMEDY);
        Findings.add(
                findings.losses(),
                "messages would be deleted earlier",
                differences(new StorageSettings(apache, pharos).deletingEarlier()),
                REMEDY);
        Findings.add(
                findings.warnings(),
                "settings that differ",
                differences(BEHAVIOR.stream().filter(key -> apache.has(key) && pharos.has(key))),
                "to keep them, " + REMEDY);
        checkWrites(findings);
    }

    private void checkWrites(Findings findings) {
        if ("SYNC_MASTER".equals(apache.values().get("brokerRole"))) {
            if (pharos.number("inSyncReplicas") > 1) {
                findings.losses()
                        .add(
                                "the Pharos broker has inSyncReplicas=" + pharos.number("inSyncReplicas")
                                        + ", so sends would get SLAVE_NOT_AVAILABLE until it has slaves; remove that key for now");
            }
            findings.warnings().add("messages will have one copy until you add a slave to the Pharos broker");
        }
        if (!Permissions.canWrite(pharos.get(BrokerClient.PERMISSION_KEY, Integer::parseInt))) {
            findings.warnings().add("the Pharos broker will reject sends, because of its brokerPermission");
        } else if (!Permissions.canWrite(new ApacheFence(apache.values()).ownPermission())) {
            findings.warnings().add("the Apache RocketMQ master is read-only, but the Pharos broker will accept sends");
        }
    }

    private List<String> differences(Stream<String> keys) {
        return keys.filter(key -> !value(apache, key).equals(value(pharos, key)))
                .map(key -> key + " is " + value(apache, key) + " on Apache RocketMQ and " + value(pharos, key)
                        + " on Pharos")
                .toList();
    }

    private static String value(KeyValues config, String key) {
        return config.values().getOrDefault(key, "not set").strip();
    }
}
