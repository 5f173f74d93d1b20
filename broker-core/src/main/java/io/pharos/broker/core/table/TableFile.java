package io.pharos.broker.core.table;

import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A table file that both Pharos and Apache RocketMQ can read and write. It is never lost silently: if it existed and no
 * copy is valid, startup fails. Blocks on disk I/O. Thread-safe.
 */
public final class TableFile {
    private static final Logger LOG = LoggerFactory.getLogger(TableFile.class);
    private static final int GENERATIONS = 3;
    private static final int MAX_ENTRIES = TableQuota.MAX_ENTRIES;

    private final GenerationalFile file;

    /**
     * Does not access the file yet.
     *
     * @param decoder throws {@link RequestFailed} for invalid content
     */
    public TableFile(Path path, Function<ByteBuffer, ?> decoder, FileOps files) {
        file = GenerationalFile.plain(path, GENERATIONS, content -> isTable(path, content, decoder), files);
    }

    private static boolean isTable(Path path, byte[] content, Function<ByteBuffer, ?> decoder) {
        try {
            Object unused = decoder.apply(ByteBuffer.wrap(content));
            return true;
        } catch (RequestFailed malformed) {
            LOG.warn("table is not valid file=[{}] reason=[{}]", path, malformed.remark());
            return false;
        }
    }

    /** The absolute path of the file. */
    public Path path() {
        return file.path();
    }

    /**
     * Loads the newest content that the decoder accepts; empty if the file was never written.
     *
     * @param loss the effect of starting without the table, such as "to start without topics"
     * @throws IOException if files exist, or existed at an earlier startup, and none is valid; the message names the
     *     file and the remedy
     */
    public Optional<byte[]> load(String loss) throws IOException {
        GenerationalFile.Loaded loaded = file.load();
        for (String problem : loaded.problems()) {
            LOG.error(
                    "table file corrupt problem=[{}] used=[{}]",
                    problem,
                    loaded.source().map(Path::toString).orElse("nothing"));
        }
        if (loaded.isLost()) {
            throw new IOException("no copy of " + path() + " can be read; restore a valid one, such as " + path()
                    + ".bak of an Apache RocketMQ broker, or delete the corrupt ones, " + path() + ".damaged-*, "
                    + loss);
        }
        return loaded.content();
    }

    /**
     * Replaces the content and flushes it.
     *
     * @throws IOException on failure; the message names the file and the reason
     */
    public void write(byte[] content) throws IOException {
        file.write(content);
    }

    /** Writes a changed table and applies it. */
    @FunctionalInterface
    public interface Writing {
        void run() throws IOException;
    }

    /**
     * Applies a requested change to a table.
     *
     * @param subject what is changed, for error messages
     * @param entryName the name of the table's entries, in the plural
     * @param before the current number of entries
     * @param after the number of entries after the change
     * @throws RequestFailed with code 1 if the table would grow beyond its limit, or the write fails
     */
    public static void change(String subject, String entryName, int before, int after, Writing writing) {
        if (after > MAX_ENTRIES && after > before) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    subject + " not created: this broker has " + before + " " + entryName + " and allows at most "
                            + MAX_ENTRIES + "; delete unused ones");
        }
        try {
            writing.run();
        } catch (IOException failure) {
            LOG.error("{} not stored what=[{}]", entryName, subject, failure);
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR, subject + " not changed: it could not be stored, see the broker's log");
        }
    }
}
