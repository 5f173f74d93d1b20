package io.pharos.admin.internal.cluster;

import java.util.List;

/** What an Apache RocketMQ broker's configuration says about it. */
public final class ApacheFeatures {
    private static final List<String> OPAQUE =
            List.of("timerRocksDBEnable", "transRocksDBEnable", "popConsumerKVServiceEnable", "enableLmq");

    private ApacheFeatures() {}

    /** Whether it is Apache RocketMQ's. Its runtime statistics say that too, but take it up to seconds. */
    public static boolean isApache(KeyValues config) {
        return !config.has("clientSigned");
    }

    /** Whether DLedger or a controller chooses the group's master. */
    public static boolean electsMaster(KeyValues config) {
        return config.isTrue("enableDLegerCommitLog") || config.isTrue("enableControllerMode");
    }

    /** The keys of the enabled features that keep pending messages where no request can count them. */
    public static List<String> opaque(KeyValues config) {
        return OPAQUE.stream().filter(config::isTrue).toList();
    }
}
