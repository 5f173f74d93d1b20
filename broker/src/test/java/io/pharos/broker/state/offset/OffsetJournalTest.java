package io.pharos.broker.state.offset;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.broker.MasterLog;
import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal in the store of an early build, which a table reads when it opens. */
class OffsetJournalTest {
    private static final Path FILE = Path.of("/store/config/consumerOffset.json");
    private static final Path JOURNAL = Path.of("/store/config/consumerOffset.journal");
    private static final String TABLE = offsetsAt(11);

    private final MemoryFileOps files = new MemoryFileOps();
    private final FakeQueues queues = new FakeQueues().queue("T", 0, 10, 100);
    private MasterLog log;

    @BeforeEach
    void storeTable(@TempDir Path directory) {
        log = new MasterLog(directory, new ManualClock());
        files.put(FILE, TABLE);
    }

    @AfterEach
    void close() {
        log.close();
    }

    private static String offsetsAt(long offset) {
        return "{\"offsetTable\":{\"T@G\":{0:" + offset + "}}}";
    }

    private static int checksum(String text) {
        return OffsetJournal.checksum(StandardCharsets.UTF_8.encode(text));
    }

    private static String entry(String table, String changes) {
        return "\n%08x %08x %s\n".formatted(checksum(table), checksum(changes), changes);
    }

    private Offsets open() throws IOException {
        return log.start(() -> log.openOffsets(FILE, files, queues, Long.MAX_VALUE));
    }

    @Test
    void entriesApplyInOrderAndTheNextTableReplacesThem() throws Exception {
        files.put(JOURNAL, entry(TABLE, offsetsAt(12)) + entry(TABLE, offsetsAt(13)));

        Offsets offsets = open();
        assertThat(offsets.find("G", "T", 0)).hasValue(13);

        offsets.persist();
        assertThat(files.list(JOURNAL)).doesNotContain(JOURNAL);
        assertThat(open().find("G", "T", 0)).hasValue(13);
    }

    @Test
    void tornEndOfTheJournalLosesOnlyItself() throws Exception {
        String last = entry(TABLE, offsetsAt(13));
        for (int length = 0; length < last.length(); length++) {
            files.put(JOURNAL, entry(TABLE, offsetsAt(12)) + last.substring(0, length));

            assertThat(new OffsetJournal(FILE, files).load(checksum(TABLE), changes -> {}))
                    .as("of %d bytes", length)
                    .isEqualTo(1);
        }
    }

    @Test
    void journalOfAnotherTableIsIgnored() throws Exception {
        files.put(JOURNAL, entry(offsetsAt(10), offsetsAt(13)));

        assertThat(open().find("G", "T", 0)).as("as Apache RocketMQ left it").hasValue(11);
    }

    @Test
    void journalEntriesAreReplayedOneByOne() {
        files.put(JOURNAL, entry(TABLE, offsetsAt(12)) + entry(TABLE, "7"));
        List<ConsumerOffsets> loaded = new ArrayList<>();

        assertThatThrownBy(() -> new OffsetJournal(FILE, files).load(checksum(TABLE), loaded::add))
                .isInstanceOf(IllegalStateException.class);
        assertThat(loaded).as("those before the one that cannot be read").hasSize(1);
    }
}
