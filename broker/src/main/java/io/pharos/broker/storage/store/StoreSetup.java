package io.pharos.broker.storage.store;

import com.sun.management.OperatingSystemMXBean;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import io.pharos.store.queue.QueueDirectories;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;

/** Derives the store's settings from the configuration. */
public final class StoreSetup {
    private static final int PAGE = 4096;
    private static final int ENTRY = 20;

    private StoreSetup() {}

    /** Builds the store's settings. */
    public static StoreSettings of(BrokerConfig config) {
        Path root = config.place(BrokerKeys.STORE_PATH_ROOT_DIR);
        return new StoreSettings(
                root,
                config.place(BrokerKeys.STORE_PATH_COMMIT_LOG),
                config.whole(BrokerKeys.MAPPED_FILE_SIZE_COMMIT_LOG),
                (config.whole(BrokerKeys.MAPPED_FILE_SIZE_CONSUME_QUEUE) + ENTRY - 1) / ENTRY,
                config.get(BrokerKeys.FLUSH_DISK_TYPE).equals("SYNC_FLUSH"),
                Duration.ofMillis(config.get(BrokerKeys.FLUSH_INTERVAL_COMMIT_LOG)),
                config.whole(BrokerKeys.FLUSH_COMMIT_LOG_LEAST_PAGES) * PAGE,
                Duration.ofMillis(config.get(BrokerKeys.FLUSH_COMMIT_LOG_THOROUGH_INTERVAL)),
                Duration.ofMillis(config.get(BrokerKeys.SYNC_FLUSH_TIMEOUT)),
                Duration.ofMillis(config.get(BrokerKeys.OS_PAGE_CACHE_BUSY_TIME_OUT_MILLS)),
                config.host(),
                delays(config),
                config.keyIndex(),
                config.whole(BrokerKeys.MAPPER_FILE_SIZE_BATCH_CONSUME_QUEUE) / QueueDirectories.BATCH_ENTRY_BYTES);
    }

    /** Records within this distance of the log's end are assumed to be in the page cache. */
    public static long pageCacheBytes(BrokerConfig config) {
        long physical =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        return physical / 100 * config.get(BrokerKeys.ACCESS_MESSAGE_IN_MEMORY_MAX_RATIO);
    }

    public static DelayLevels delays(BrokerConfig config) {
        return DelayLevels.parse(config.get(BrokerKeys.MESSAGE_DELAY_LEVEL));
    }

    public static ReadLimits limits(BrokerConfig config) {
        return new ReadLimits(
                config.whole(BrokerKeys.MAX_TRANSFER_BYTES_ON_MESSAGE_IN_MEMORY),
                config.whole(BrokerKeys.MAX_TRANSFER_COUNT_ON_MESSAGE_IN_MEMORY),
                config.whole(BrokerKeys.MAX_TRANSFER_BYTES_ON_MESSAGE_IN_DISK),
                config.whole(BrokerKeys.MAX_TRANSFER_COUNT_ON_MESSAGE_IN_DISK),
                ReadLimits.DEFAULT.scannedEntries());
    }
}
