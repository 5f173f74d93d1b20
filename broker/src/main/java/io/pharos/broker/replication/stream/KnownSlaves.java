package io.pharos.broker.replication.stream;

import io.pharos.base.FileOps;
import io.pharos.broker.core.statelog.GroupLevel;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.store.StoreRefused;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Pharos slaves that have connected to a master with a fixed role. Each has a file that is named by its id and holds its
 * feature level and address. The files are not cached, so an operator can delete one at any time. Blocks.
 */
public final class KnownSlaves {
    private static final Logger LOG = LoggerFactory.getLogger(KnownSlaves.class);

    private final Path directory;

    public KnownSlaves(Path directory) {
        this.directory = directory;
    }

    /** Stores a slave's level if it has changed. An older slave is refused if that fails. */
    public synchronized void remember(OpenReplication slave) {
        Path file = directory.resolve(Long.toString(slave.id()));
        String line = slave.build().featureLevel() + " " + slave.address() + "\n";
        try {
            if (!Files.exists(file) || !read(file).equals(line)) {
                Files.createDirectories(directory);
                FileOps.system().writeAndSync(file, line.getBytes(StandardCharsets.UTF_8));
                FileOps.system().syncFolder(directory);
            }
        } catch (IOException failure) {
            String reason = "the slave's feature level was not stored: " + failure + "; check the master's disk";
            if (slave.build().featureLevel() < Build.MAX_LEVEL) {
                throw new RequestFailed(ResponseCode.SERVICE_NOT_AVAILABLE, reason);
            }
            LOG.warn("slave admitted without a record id=[{}] reason=[{}]", slave.id(), reason);
        }
    }

    /** A corrupt file counts as the lowest level. Throws {@link StoreRefused} if the files cannot be read. */
    public synchronized List<GroupLevel.Peer> all() {
        List<GroupLevel.Peer> peers = new ArrayList<>();
        if (!Files.exists(directory)) {
            return peers;
        }
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                String[] fields = read(file).strip().split(" ", 2);
                peers.add(new GroupLevel.Peer(
                        "slave " + file.getFileName() + (fields.length > 1 ? " at " + fields[1] : ""),
                        Build.parseLevel(fields[0]),
                        "delete the master's file " + file));
            }
        } catch (IOException | UncheckedIOException failure) {
            throw new StoreRefused(
                    StoreRefused.Reason.UNAVAILABLE,
                    "the slaves' feature levels cannot be read: " + failure + "; check the master's disk");
        }
        return peers;
    }

    private static String read(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }
}
