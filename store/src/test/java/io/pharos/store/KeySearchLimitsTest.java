package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeySearchLimitsTest {
    private MessageStore store;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        store = StoreRig.open(StoreRig.settings(directory)
                .withSizes(16 << 20, 30_000)
                .withKeyIndex(new KeyIndexSettings(true, 1_000, 100_000)));
        store.batchBy("B"::equals, 16 << 20);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static Message message(String topic, String id, int bodyBytes) {
        String properties = MessageProperties.format(Map.of(MessageProperties.UNIQUE_KEY, id));
        return new Message(topic, 0, 0, 0, 1, StoreRig.PRODUCER, 0, 0, properties, ByteBuffer.allocate(bodyBytes));
    }

    private static String id(int counter) {
        return "0123456789ABCDEF" + Integer.toHexString(0x10000 + counter).substring(1);
    }

    @Test
    void idIsFoundAfterManySmallBatchesThatShareItsIndexEntry() {
        for (int i = 0; i < 21_000; i += 2) {
            store.appendBatch(List.of(message("B", id(i), 1), message("B", id(i + 1), 1)), false)
                    .join();
        }

        KeyMatches matches = store.find(KeyQuery.of("B", id(1), 32));

        assertThat(matches.messages()).map(MessageRecord::queueOffset).containsExactly(1L);
        assertThat(matches.isComplete()).isTrue();
    }

    @Test
    void searchThatGivesUpOnCollisionsSaysSo() {
        long wanted = store.append(message("T", "Aa", 1), false).join().storeMillis();
        for (int i = 0; i < 10_000; i++) {
            store.append(message("T", "BB", 1), false).join();
        }

        KeyMatches matches = store.find(KeyQuery.of("T", "Aa", 1));

        assertThat(matches.messages()).isEmpty();
        assertThat(matches.unsearchedToMillis()).isEqualTo(wanted);
    }

    @Test
    void searchThatReachesItsSizeLimitSaysSo() {
        for (int i = 0; i < 3; i++) {
            store.append(message("T", "same", 5 << 20), false).join();
        }

        KeyMatches matches = store.find(KeyQuery.of("T", "same", 32));

        assertThat(matches.messages()).map(MessageRecord::queueOffset).containsExactly(1L, 2L);
        assertThat(matches.isComplete()).isFalse();
        assertThat(store.find(KeyQuery.of("T", "same", 2)).isComplete()).isTrue();
    }
}
