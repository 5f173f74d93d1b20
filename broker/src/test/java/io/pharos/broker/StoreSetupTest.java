package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.storage.store.StoreSetup;
import io.pharos.store.KeyIndexSettings;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each key of the configuration reaches its own place in the store. */
class StoreSetupTest {
    @TempDir
    private Path folder;

    private BrokerConfig config(String lines) throws Exception {
        return BrokerRig.config(folder, lines.strip().split("[=\n]", -1));
    }

    @Test
    void flushDefaultsAreThoseOfApacheRocketMq() throws Exception {
        StoreSettings settings = StoreSetup.of(BrokerRig.config(folder));

        assertThat(settings.syncFlush()).isFalse();
        assertThat(settings.flushInterval()).hasMillis(500);
        assertThat(settings.flushLeastBytes()).isEqualTo(16_384);
        assertThat(settings.flushThorough()).hasSeconds(10);
    }

    @Test
    void flushingIsAsConfigured() throws Exception {
        StoreSettings settings = StoreSetup.of(config("""
                flushDiskType=SYNC_FLUSH
                flushIntervalCommitLog=101
                flushCommitLogLeastPages=2
                flushCommitLogThoroughInterval=102
                syncFlushTimeout=103
                osPageCacheBusyTimeOutMills=104
                """));

        assertThat(settings.syncFlush()).isTrue();
        assertThat(settings.flushInterval()).hasMillis(101);
        assertThat(settings.flushLeastBytes()).isEqualTo(8_192);
        assertThat(settings.flushThorough()).hasMillis(102);
        assertThat(settings.syncTimeout()).hasMillis(103);
        assertThat(settings.busyAfter()).hasMillis(104);
    }

    @Test
    void filesAreAsLargeAsConfiguredAndHoldWholeEntries() throws Exception {
        StoreSettings settings = StoreSetup.of(config("""
                mappedFileSizeCommitLog=131072
                mappedFileSizeConsumeQueue=201
                maxHashSlotNum=7
                maxIndexNum=9
                """));

        assertThat(settings.segmentBytes()).isEqualTo(131_072);
        assertThat(settings.queueFileEntries()).isEqualTo(11);
        assertThat(settings.keyIndex()).isEqualTo(new KeyIndexSettings(true, 7, 9));
    }

    @Test
    void pullsAreLimitedAsConfigured() throws Exception {
        ReadLimits limits = StoreSetup.limits(config("""
                maxTransferBytesOnMessageInMemory=1
                maxTransferCountOnMessageInMemory=2
                maxTransferBytesOnMessageInDisk=3
                maxTransferCountOnMessageInDisk=4
                """));

        assertThat(limits).isEqualTo(new ReadLimits(1, 2, 3, 4, 800));
    }
}
