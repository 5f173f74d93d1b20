package io.pharos.broker.replication.mirror;

import io.pharos.base.FileOps;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.mirror.ActiveRegion;
import io.pharos.protocol.internal.mirror.GetMirrorStatus;
import io.pharos.protocol.json.Json;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages that a replica had, and that the other region lacked when it was promoted. Each file has whole commit log
 * records, and is named by the tail's last epoch and its first offset. Only an operator deletes one. Blocks. Thread-safe.
 */
final class SavedTails {
    private static final Logger LOG = LoggerFactory.getLogger(SavedTails.class);
    private static final String NAME = "\\d{1,18}-\\d{1,18}";
    private static final int PAGE_BYTES = 1 << 20;

    private final ReplicaLog log;
    private final Path directory;

    SavedTails(ReplicaLog log, Path directory) {
        this.log = log;
        this.directory = directory;
    }

    /** Durably saves the messages from an offset to the log's end. Writes no file if there are none. */
    void save(long epoch, long from) throws IOException {
        if (list().stream().anyMatch(tail -> covers(tail.name(), epoch, from))) {
            return;
        }
        Path file = directory.resolve(epoch + "-" + from);
        Path partial = directory.resolve("partial");
        Files.createDirectories(directory);
        try {
            if (write(partial, from) > 0) {
                Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
                FileOps.system().syncFolder(directory);
                FileOps.system().syncFolder(directory.resolveSibling("."));
                LOG.warn(
                        "messages that the active region lacks were saved; see 'pharos mirror recover' file=[{}]",
                        file);
            }
        } catch (UncheckedIOException failure) {
            throw new IOException(
                    "the log's tail cannot be saved, so it is not truncated: " + failure.getCause()
                            + "; free space on this broker's disk",
                    failure);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /** Whether a file was saved before a truncation that a crash has interrupted. The log then has only its first part. */
    private static boolean covers(String name, long epoch, long from) {
        long saved = Long.parseLong(name.substring(0, name.indexOf('-')));
        return startOf(name) == from && saved >= epoch && ActiveRegion.termOf(saved) == ActiveRegion.termOf(epoch);
    }

    private static long startOf(String name) {
        return Long.parseLong(name.substring(name.indexOf('-') + 1));
    }

    /** The topics that the active region has deleted since its log and a tail diverged. Some may exist again. */
    List<String> deletedSince(String name) {
        long from = startOf(checked(name));
        return log.deletedTopics().entrySet().stream()
                .filter(deletion -> deletion.getValue() > from)
                .map(Map.Entry::getKey)
                .toList();
    }

    private long write(Path file, long from) throws IOException {
        UnsentMessages unsent = new UnsentMessages(log, from);
        try (FileChannel out = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            log.scan(from, log.end(), record -> {
                if (unsent.includes(record)) {
                    writeFully(record.bytes(), out);
                }
            });
            out.force(true);
            return out.size();
        }
    }

    private static void writeFully(ByteBuffer bytes, FileChannel out) {
        try {
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    List<GetMirrorStatus.Tail> list() throws IOException {
        List<GetMirrorStatus.Tail> tails = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.sorted().toList()) {
                    String name = String.valueOf(file.getFileName());
                    if (name.matches(NAME)) {
                        tails.add(new GetMirrorStatus.Tail(name, Files.size(file)));
                    }
                }
            }
        }
        return tails;
    }

    /** Whole records from a record's position on: about a megabyte, at least one, and none at the file's end. */
    byte[] read(String name, long position) throws IOException {
        try (FileChannel file = FileChannel.open(fileOf(name))) {
            ByteBuffer page = read(file, position, PAGE_BYTES);
            int end = 0;
            while (end + Integer.BYTES <= page.limit()) {
                int size = page.getInt(end);
                if (size <= 0 || size > file.size() - position - end) {
                    throw new IOException("the saved tail " + name + " has no record at byte " + (position + end));
                }
                if (size > page.limit() - end) {
                    return end == 0 ? Json.bytes(read(file, position, size)) : Json.bytes(page.limit(end));
                }
                end += size;
            }
            return Json.bytes(page.limit(end));
        }
    }

    private static ByteBuffer read(FileChannel file, long position, int maxBytes) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(maxBytes);
        int read = 0;
        while (read >= 0 && bytes.hasRemaining()) {
            read = file.read(bytes, position + bytes.position());
        }
        return bytes.flip();
    }

    /** Returns whether the file existed. */
    boolean delete(String name) throws IOException {
        return Files.deleteIfExists(fileOf(name));
    }

    private Path fileOf(String name) {
        return directory.resolve(checked(name));
    }

    private static String checked(String name) {
        if (!name.matches(NAME)) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    Quoted.bounded(name) + " is not the name of a saved tail; 'pharos mirror status' lists them");
        }
        return name;
    }
}
