package io.pharos.broker.state.offset;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The journal, which a table without a state log writes and every table reads when it opens. */
class OffsetJournalTest {
    private static final Path FILE = Path.of("/store/config/consumerOffset.json");
    private static final Path JOURNAL = Path.of("/store/config/consumerOffset.journal");

    private final MemoryFileOps files = new MemoryFileOps();
    private final FakeQueues queues = new FakeQueues();
    private final ManualClock clock = new ManualClock();
    private Offsets offsets;

    @BeforeEach
    void openEmpty() throws Exception {
        queues.queue("T", 0, 10, 100).queue("T", 1, 0, 0).queue("U", 0, 0, 50);
        clock.jumpWallTo(77);
        offsets = open();
    }

    private Offsets open() throws IOException {
        return Offsets.open(FILE, files, queues, clock, Long.MAX_VALUE);
    }

    @Test
    void journaledChangesSurviveACrashUntilTheTableHasThem() throws Exception {
        offsets.commit("G", "T", 0, 12);
        offsets.note();
        assertThat(open().find("G", "T", 0)).hasValue(12);

        offsets.persist();
        offsets.reset("H", "T", 0, 30);
        assertThat(files.list(JOURNAL)).as("the table has it").doesNotContain(JOURNAL);
        offsets.commit("G", "T", 0, 13);
        offsets.note();
        offsets.followReset("H", "T", 0);
        offsets.pulled("H", "T", 0, 30, 40);
        offsets.commit("G", "T", 0, 14);
        offsets.commit("H", "T", 0, 31);
        offsets.note();

        Offsets again = open();
        assertThat(again.of("G", "T")).isEqualTo(Map.of(0, 14L));
        assertThat(again.findReset("H", "T", 0)).isEmpty();
        assertThat(again.find("H", "T", 0)).hasValue(31);
        again.persist();
        assertThat(open().find("H", "T", 0)).hasValue(31);
    }

    @Test
    void tornEndOfTheJournalLosesOnlyItself() throws Exception {
        offsets.commit("G", "T", 0, 12);
        offsets.note();
        String first = files.text(JOURNAL);
        offsets.commit("G", "T", 0, 13);
        offsets.note();
        String both = files.text(JOURNAL);
        for (int length = first.length(); length < both.length(); length++) {
            files.put(JOURNAL, both.substring(0, length));
            Offsets again = open();
            assertThat(again.find("G", "T", 0)).as("of %d bytes", length).hasValue(12);
            again.commit("G", "T", 0, 14);
            again.note();
            assertThat(open().find("G", "T", 0)).hasValue(14);
        }
    }

    @Test
    void journalOfAnotherTableIsIgnored() throws Exception {
        offsets.commit("G", "T", 0, 12);
        offsets.persist();
        String table = files.text(FILE);
        offsets.commit("G", "T", 0, 13);
        offsets.note();

        files.put(FILE, table.replace("{0:12}", "{0:99}"));

        assertThat(open().find("G", "T", 0)).as("as Apache RocketMQ left it").hasValue(99);
    }

    @Test
    void failedJournalWriteIsRetried() throws Exception {
        offsets.commit("G", "T", 0, 12);
        files.failOnceAfter(0);
        offsets.note();
        assertThat(open().find("G", "T", 0)).isEmpty();

        offsets.note();

        assertThat(open().find("G", "T", 0)).hasValue(12);
    }

    @Test
    void fullJournalAcceptsNothingUntilItIsCleared() throws Exception {
        ConsumerOffsets change = offsets.all();
        OffsetJournal journal = new OffsetJournal(FILE, files, 150);
        assertThat(journal.append(7, change)).isTrue();
        assertThat(journal.append(7, change)).isFalse();
        List<ConsumerOffsets> loaded = new ArrayList<>();
        journal.load(7, loaded::add);
        assertThat(loaded).hasSize(1);
        journal.clear();
        assertThat(journal.append(7, change)).isTrue();
    }

    @Test
    void journalEntriesAreReplayedOneByOne() throws Exception {
        OffsetJournal journal = new OffsetJournal(FILE, files, 1_000);
        assertThat(journal.append(7, offsets.all())).isTrue();
        byte[] broken = "7".getBytes(StandardCharsets.US_ASCII);
        String numbers = String.format("%08x %08x ", 7, OffsetJournal.checksum(ByteBuffer.wrap(broken)));
        files.append(JOURNAL, (numbers + "7\n").getBytes(StandardCharsets.US_ASCII));

        List<ConsumerOffsets> loaded = new ArrayList<>();
        assertThatThrownBy(() -> journal.load(7, loaded::add)).isInstanceOf(IllegalStateException.class);
        assertThat(loaded).as("those before the one that cannot be read").hasSize(1);
    }
}
