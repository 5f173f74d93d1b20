package io.pharos.broker.offset;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.broker.table.TableFile;
import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.protocol.route.DataVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The table of offsets on the disk: {@code consumerOffset.json}, in the original's shape, and the journal of what has changed
 * since. Blocks on the disk. Callers exclude each other, but for {@link #version}.
 */
final class OffsetFile {
    private static final Logger LOG = LoggerFactory.getLogger(OffsetFile.class);

    private static final long MOST_JOURNAL_BYTES = 64L << 20;

    private final TableFile table;
    private final OffsetJournal journal;
    private final Clock clock;

    /** CRC32C of the table as it was loaded or written last; 0 for none. */
    private int checksum;

    private volatile DataVersion version = DataVersion.NONE;

    /** Whether it was said that the journal takes nothing. */
    private boolean isJournalShut;

    /**
     * Touches nothing yet.
     *
     * @param clock stamps the data version
     */
    OffsetFile(Path path, FileOps files, Clock clock) {
        table = new TableFile(path, ConsumerOffsets::decode, files);
        journal = new OffsetJournal(table.path(), files, MOST_JOURNAL_BYTES);
        this.clock = clock;
    }

    Path path() {
        return table.path();
    }

    /** Of the table as it was loaded or written last. */
    DataVersion version() {
        return version;
    }

    /** What the next table is to have. */
    DataVersion nextVersion() {
        return new DataVersion(version.stateVersion(), clock.wallMillis(), version.counter() + 1);
    }

    /**
     * The newest good table; no offsets when there never was one. To be called first.
     *
     * @throws IOException when files are there and none is good: no offset is then not the same as a new group, which
     *     might begin anew with all messages or leave all out
     */
    ConsumerOffsets load() throws IOException {
        Optional<byte[]> content = table.load("to start without consumer offsets");
        if (content.isEmpty()) {
            return new ConsumerOffsets(DataVersion.NONE, new TreeMap<>(), new TreeMap<>());
        }
        checksum = OffsetJournal.checksum(ByteBuffer.wrap(content.get()));
        ConsumerOffsets loaded = ConsumerOffsets.decode(ByteBuffer.wrap(content.get()));
        version = loaded.dataVersion();
        return loaded;
    }

    /**
     * Hands on what has changed since the table that was loaded, in order.
     *
     * @return how many entries there are
     */
    int loadChanges(Consumer<ConsumerOffsets> changes) throws IOException {
        return journal.load(checksum, changes);
    }

    /** Replaces the table, and forgets the changes, which it has. */
    void write(ConsumerOffsets offsets) throws IOException {
        byte[] content = offsets.encode();
        table.write(content);
        checksum = OffsetJournal.checksum(ByteBuffer.wrap(content));
        version = offsets.dataVersion();
        try {
            journal.clear();
        } catch (IOException failure) {
            // What is in there belongs to the table before, and counts for nothing.
            LOG.warn("offset journal not deleted file=[{}]", journal.path(), failure);
        }
    }

    /**
     * Adds changes to the journal. A full one takes nothing until the next table is written, which has them.
     *
     * @return false when the disk refused them, as it may not do the next time
     */
    boolean append(ConsumerOffsets changes) {
        try {
            noted(journal.append(checksum, changes), "full");
            return true;
        } catch (IOException failure) {
            noted(false, String.valueOf(failure));
            return false;
        }
    }

    private void noted(boolean taken, String why) {
        if (!taken && !isJournalShut) {
            LOG.warn("offset journal write failed, appends are suspended file=[{}] reason=[{}]", journal.path(), why);
        }
        isJournalShut = !taken;
    }
}
