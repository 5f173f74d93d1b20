package io.pharos.broker.replication.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.store.queue.QueueKey;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StoredMasterQueuesTest {
    /** The file in the format of 1.0.0. Never regenerate it. */
    private final byte[] stored =
            HexFormat.of().parseHex("000000000000100000000000123456780000000100066f726465727300000003000000002c6b7291");

    @Test
    void keepsOpening() {
        MasterQueues expected = new MasterQueues(4096, 0x12345678, Set.of(new QueueKey("orders", 3)));

        assertThat(MasterQueues.decode(stored)).isEqualTo(expected);
        assertThat(expected.encode()).isEqualTo(stored);
    }

    @Test
    void changedOrTruncatedFileIsIgnored() {
        for (int i = 0; i < stored.length; i++) {
            byte[] changed = stored.clone();
            changed[i] = (byte) (changed[i] ^ 1);

            assertThat(MasterQueues.decode(changed)).isEqualTo(MasterQueues.UNKNOWN);
            assertThat(MasterQueues.decode(Arrays.copyOf(stored, i))).isEqualTo(MasterQueues.UNKNOWN);
        }
    }
}
