package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.base.Clock;
import io.pharos.store.log.CorruptRecordException;
import io.pharos.store.log.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A record that the running process has written becomes corrupt. */
class CorruptRecordsTest {
    private static final int BODY_AT = 88;

    @TempDir
    private Path directory;

    @Test
    void singleStoreSkipsAndCountsIt() throws IOException {
        try (MessageStore store = StoreRig.open(StoreRig.settings(directory))) {
            corrupt(appendThree(store));

            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("first", "third");
            assertThat(store.damagedMessages()).isEqualTo(1);
        }
    }

    @Test
    void replicaFailsReadsUntilItIsRepaired() throws IOException {
        try (MessageStore store = MessageStore.openUnconfirmed(
                StoreRig.settings(directory),
                RetentionSettings.DEFAULT,
                ReadLimits.DEFAULT,
                1L << 30,
                Clock.system(),
                (topic, queue, next) -> {})) {
            store.log().fence(null);
            long second = appendThree(store);
            ByteBuffer copy = store.log().copyRecord(second);
            corrupt(second);

            assertThatThrownBy(() -> StoreRig.bodies(store, "T", 0)).isInstanceOf(CorruptRecordException.class);
            assertThatThrownBy(() -> store.recordAt(second)).hasCauseInstanceOf(CorruptRecordException.class);
            assertThat(store.log().corruptRecord()).isEqualTo(second);

            store.log().repair(second, copy);
            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("first", "second", "third");
            assertThat(store.log().corruptRecord()).isNegative();
            assertThat(store.damagedMessages()).isZero();
        }
    }

    /** Returns the second message's offset in the log. */
    private static long appendThree(MessageStore store) {
        append(store, "first");
        long second = append(store, "second");
        append(store, "third");
        return second;
    }

    private static long append(MessageStore store, String body) {
        CompletableFuture<Appended> appended = store.append(StoreRig.message("T", 0, body), true);
        store.log().replicatedTo(store.logEnd());
        return appended.join().physicalOffset(0);
    }

    private void corrupt(long offset) throws IOException {
        Path segment = StoreRig.settings(directory).commitLog().resolve(Segment.name(0));
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {'#'}), offset + BODY_AT);
        }
    }
}
