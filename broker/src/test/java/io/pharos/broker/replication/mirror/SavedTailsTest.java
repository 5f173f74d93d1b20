package io.pharos.broker.replication.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.MasterLog;
import io.pharos.protocol.internal.mirror.ActiveRegion;
import io.pharos.protocol.internal.mirror.GetMirrorStatus.Tail;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.store.replica.ReplicaLog;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedTailsTest {
    @Test
    void interruptedTruncationKeepsTheWholeTail(@TempDir Path directory) throws IOException {
        try (MasterLog master = new MasterLog(directory.resolve("store"), new ManualClock())) {
            ReplicaLog log = master.start(() -> master.store().log());
            SavedTails tails = new SavedTails(log, directory.resolve("tails"));
            long from = log.end();
            long middle = append(master);
            append(master);
            tails.save(2, from);
            List<Tail> whole = List.of(new Tail("2-" + from, log.end() - from));

            log.fence("standby");
            log.truncate(middle);
            tails.save(2, from);
            tails.save(1, from);

            assertThat(tails.list()).isEqualTo(whole);
            tails.save(ActiveRegion.firstEpochOf(1), from);
            assertThat(tails.list()).hasSize(2);
        }
    }

    /** Returns the log's new end. */
    private static long append(MasterLog master) {
        Message message =
                new Message("orders", 0, 0, 0, 0, Host.parse("127.0.0.1:1"), 0, 0, "", ByteBuffer.allocate(1));
        master.store().append(message, true).join();
        return master.store().logEnd();
    }
}
