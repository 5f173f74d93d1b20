package io.pharos.broker.state.offset;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.broker.core.table.TableFile;
import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.protocol.route.DataVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The offset table on disk: {@code consumerOffset.json} in Apache RocketMQ's format, and the {@link OffsetJournal} of a stored directory.
 * Blocks on disk I/O. Callers must synchronize, except for {@link #version}.
 */
final class OffsetFile {
    private static final Logger LOG = LoggerFactory.getLogger(OffsetFile.class);

    private final TableFile table;
    private final OffsetJournal journal;
    private final Clock clock;

    /** CRC32C of the table as it was loaded or written last; 0 for none. */
    private int checksum;

    private volatile DataVersion version = DataVersion.NONE;

    /**
     * Does not access the files yet.
     *
     * @param clock stamps the data version
     */
    OffsetFile(Path path, FileOps files, Clock clock) {
        table = new TableFile(path, ConsumerOffsets::decode, files);
        journal = new OffsetJournal(table.path(), files);
        this.clock = clock;
    }

    Path path() {
        return table.path();
    }

    /**
     * A text that changes when the file is written or copied, even by a tool that keeps modification times. Constant if the file
     * is missing, or its file system has no change times.
     */
    String stamp() {
        try {
            return Files.getAttribute(path(), "unix:ctime").toString();
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException unknown) {
            return "none";
        }
    }

    /** The version of the table that was last loaded or written. */
    DataVersion version() {
        return version;
    }

    /** The version for the next table. */
    DataVersion nextVersion() {
        return new DataVersion(version.stateVersion(), clock.wallMillis(), version.counter() + 1);
    }

    /**
     * Loads the newest valid table, or an empty one if none was ever written. Must be called first.
     *
     * @throws IOException if files exist but none is valid. Groups must not be treated as new then, because they might
     *     consume all messages again or skip them all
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
     * Replays the changes made after the loaded table, in order.
     *
     * @return the number of journal entries
     */
    int loadChanges(Consumer<ConsumerOffsets> changes) throws IOException {
        return journal.load(checksum, changes);
    }

    /** Replaces the table and clears the journal, whose changes the new table includes. */
    void write(ConsumerOffsets offsets) throws IOException {
        byte[] content = offsets.encode();
        table.write(content);
        checksum = OffsetJournal.checksum(ByteBuffer.wrap(content));
        version = offsets.dataVersion();
        try {
            journal.clear();
        } catch (IOException failure) {
            // The remaining entries belong to the previous table and are ignored.
            LOG.warn("offset journal not deleted file=[{}]", journal.path(), failure);
        }
    }
}
