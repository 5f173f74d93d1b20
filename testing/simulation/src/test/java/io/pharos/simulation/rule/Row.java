package io.pharos.simulation.rule;

import java.util.List;
import java.util.Locale;

/**
 * The rows of {@code docs/guarantees.md}, in their order. A {@link Finding.Kind} cites the rows that it checks, and an {@link Excuse}
 * the row that allows it. The tests that are named here check a row too, or alone.
 */
public enum Row {
    ONE_BROKER("KillTest", "DeferredKillTest"),
    THREE_REPLICAS("ClusterFaultTest"),
    SYNC_MASTER("SyncMasterLossTest"),
    ASYNC_MASTER,
    STANDBY_REGION("MirrorCommandsTest"),
    BACKUP("BackupGuideTest"),
    SYNC_FLUSH("PowerLossTest"),
    ASYNC_FLUSH("PowerLossTest"),
    OFFSET_FLUSH,
    TRANSACTION,
    ONE_WAY,
    NAMED_TIMER("NamedTimerTest", "GeneratedUserTest"),

    RETENTION("GeneratedUserTest"),
    HELD("KeepUntilConsumedTest", "GeneratedUserTest"),
    EXPIRED("MessageExpiryTest", "GeneratedUserTest"),
    OPERATOR_SKIP("GeneratedUserTest"),
    CORRUPT_RECORD("CorruptRecordsTest", "DiskFaultsTest"),
    MIXED_FILTERS("GeneratedUserTest"),
    LISTENER_SKIP("ListenerControlTest"),
    PULL_BROADCAST("PushConsumerTest"),
    POP_BROADCAST("GeneratedUserTest"),
    CLIENT_LIMITS("FixedProgramsTest"),

    RESEND("DedupFailoverTest", "DedupSimulationTest"),
    RETRY,
    CONSUMER_FAILURE,
    REBALANCE("RollingDeployTest"),
    LOST_COMMIT("PopFailoverTest"),
    REWIND("ReusedOffsetsInteropTest"),
    DRAIN_HANDOVER("DrainTest"),

    STEADY("KeyedPopTest", "GeneratedUserTest"),
    PHAROS_COMMAND("KeyMovesTest", "ProducerKindsTest", "SeveralProducersTest", "MovedKeysInteropTest"),
    OTHER_CHANGE,
    KEYS_IN_OUTAGE,
    NO_SLOTS,
    ORDER_GIVEN_UP("KeyMovesTest"),
    OWN_OFFSETS("KeyMovesTest"),
    DEAD_LETTER("KeyedPopTest"),
    DEFERRED("GeneratedUserTest"),
    RELEASED_LOCKS("ClientsTest"),

    REVOKED("CatalogTest", "AccessCommandsTest", "AccessMatrixTest"),
    ROTATED("RotationTest"),
    DELETED_TOPIC,
    UNINFORMED_BROKER,

    NAME_SERVER_DOWN,
    REPLICA_DOWN("ClientFailoverTest", "ClusterFaultTest"),
    CONTROLLERS_DOWN,
    FIXED_MASTER_DOWN("OutageCommandsTest"),
    FIXED_SLAVE_DOWN,
    GROUP_DOWN("BystandersTest"),
    FULL_DISK("NoSpaceLeftTest"),
    NETWORK,
    CONSUMER_DOWN,
    FAILING_MESSAGE,
    DETECTION,
    PLANNED("ReleaseUpgradeTest", "DrainTest"),
    REPAIRED;

    private final String tests;

    Row(String... tests) {
        this.tests = String.join(" ", tests);
    }

    /** The simple names of test classes that CI runs. */
    List<String> tests() {
        return tests.isEmpty() ? List.of() : List.of(tests.split(" ", -1));
    }

    /** Its name on the page. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
