package io.pharos.broker.table;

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
 * A table that either broker, this or the original, reads as the other wrote it. It is never forgotten silently: when it was
 * there and no copy is good, no start goes on without it. Blocks on the disk. Thread-safe.
 */
public final class TableFile {
    private static final Logger LOG = LoggerFactory.getLogger(TableFile.class);
    private static final int GENERATIONS = 3;
    private static final int MOST_ENTRIES = 250_000;

    private final GenerationalFile file;

    /**
     * Reads and writes nothing yet.
     *
     * @param decoder throws {@link RequestFailed} for what is no such table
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

    /** Its absolute path. */
    public Path path() {
        return file.path();
    }

    /**
     * The newest good content, which the decoder takes; empty when there never was any.
     *
     * @param loss what a start without it means, as in "to begin without topics"
     * @throws IOException when files are there, or were at an earlier start, and none is good; names file and remedy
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
     * Replaces the content; it is on the disk when this returns.
     *
     * @throws IOException names the file and the reason
     */
    public void write(byte[] content) throws IOException {
        file.write(content);
    }

    /** Writes a changed table, and lets it count. */
    @FunctionalInterface
    public interface Writing {
        void run() throws IOException;
    }

    /**
     * Makes a change that somebody asked for.
     *
     * @param what is changed
     * @param things that the table has, in the plural
     * @param before how many it has
     * @param after how many it would have
     * @throws RequestFailed 1 when that is more than before and than there may be, or the disk does not take it
     */
    public static void change(String what, String things, int before, int after, Writing writing) {
        if (after > MOST_ENTRIES && after > before) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    what + " not created: this broker has " + before + " " + things + " and allows at most "
                            + MOST_ENTRIES + "; delete those that nobody uses");
        }
        try {
            writing.run();
        } catch (IOException failure) {
            LOG.error("{} not stored what=[{}]", things, what, failure);
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR, what + " not changed: it could not be stored, see the broker's log");
        }
    }
}
