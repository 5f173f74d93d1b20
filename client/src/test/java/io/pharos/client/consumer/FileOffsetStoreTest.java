package io.pharos.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.MessageQueue;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileOffsetStoreTest {
    /** As release e28083e writes it. */
    private static final String STORED =
            "{\"offsetTable\":{{\"brokerName\":\"broker-a\",\"queueId\":3,\"topic\":\"Orders\"}:42}}";

    @Test
    void readsTheReleasedFormat(@TempDir Path directory) throws Exception {
        Files.writeString(directory.resolve("offsets.json"), STORED);
        FileOffsetStore store = FileOffsetStore.open(directory);
        try {
            assertThat(store.load(new MessageQueue("Orders", "broker-a", 3)).get())
                    .hasValue(42);
            assertThat(store.load(new MessageQueue("Orders", "broker-a", 0)).get())
                    .isEmpty();
        } finally {
            store.close();
        }
    }
}
