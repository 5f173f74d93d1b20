package io.pharos.broker.storage.takeover;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.pharos.base.FileOps;
import io.pharos.base.FolderLock;
import io.pharos.store.offline.OfflineStore;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether Apache RocketMQ has run on a store since Pharos. At each start, Apache RocketMQ writes the word {@code lock} over the
 * first bytes of the lock file (source: its {@code DefaultMessageStore.start}), so Pharos keeps another text there.
 *
 * <p>Earlier releases do not touch that text. After a stop, it therefore names the last checkpoint, which such a release would replace.
 * The empty file {@code from-apache} keeps the result until the takeover is finished. Blocks on disk I/O.
 */
public final class LastServer {
    private static final Logger LOG = LoggerFactory.getLogger(LastServer.class);
    private static final String APACHE = "lock";
    private static final String PHAROS = "pharos";
    private static final String OVERWRITTEN = APACHE + PHAROS.substring(APACHE.length());

    private final Path root;
    private final Path lockFile;
    private final Path marker;

    public LastServer(Path root) {
        this.root = root;
        lockFile = root.resolve("lock");
        marker = root.resolve("from-apache");
    }

    /** Returns whether Apache RocketMQ had the store last. Call it before the store is opened. */
    public boolean starting() throws IOException {
        if (!Files.isRegularFile(lockFile) || !Files.isWritable(lockFile)) {
            return Files.exists(marker);
        }
        try (FolderLock lock = FolderLock.take(root)) {
            if (lock == null) {
                return false;
            }
            String text = new String(Files.readAllBytes(lockFile), US_ASCII);
            String checkpoint = checkpoint();
            if (text.equals(OVERWRITTEN)
                    || text.equals(OVERWRITTEN + checkpoint)
                    || (text.equals(APACHE) && checkpoint.isEmpty())) {
                FileOps.system().writeAndSync(marker, new byte[0]);
                FileOps.system().syncFolder(root);
            }
            if (!text.isEmpty()) {
                write(PHAROS);
            }
        }
        return Files.exists(marker);
    }

    /** The state that Apache RocketMQ has left is durable in Pharos's form. */
    public void takenOver() throws IOException {
        Files.deleteIfExists(marker);
        FileOps.system().syncFolder(root);
    }

    /** Call it after the store is closed. */
    public void stopped() {
        try (FolderLock lock = FolderLock.take(root)) {
            if (lock != null) {
                write(PHAROS + checkpoint());
            }
        } catch (IOException failure) {
            LOG.warn("last server of the store not recorded reason=[{}]", failure.toString());
        }
    }

    /** In place, because the file is locked, and a full disk has no further block. */
    private void write(String text) throws IOException {
        try (FileChannel file = FileChannel.open(lockFile, StandardOpenOption.WRITE)) {
            file.write(US_ASCII.encode(text));
            file.truncate(text.length());
            file.force(true);
        }
    }

    /** Changes with each checkpoint of the state; empty if there is none. */
    private String checkpoint() throws IOException {
        return OfflineStore.children(root.resolve("config").resolve("state")).stream()
                .filter(name -> name.startsWith("checkpoint.gen-"))
                .map(name -> " " + name)
                .collect(Collectors.joining());
    }
}
