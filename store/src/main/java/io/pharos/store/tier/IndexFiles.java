package io.pharos.store.tier;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Local copies of the indexes of the packs that were read. They are checked at each use, and may be deleted at any time. */
final class IndexFiles {
    private static final Logger LOG = LoggerFactory.getLogger(IndexFiles.class);

    private final Path directory;

    IndexFiles(Path directory) {
        this.directory = directory;
    }

    private Path fileOf(Pack pack) {
        return directory.resolve(pack.key().substring(PackName.PREFIX.length()));
    }

    boolean has(Pack pack) {
        return Files.exists(fileOf(pack));
    }

    /** The stored bytes of a block of the index; null if there is no valid copy. */
    byte @Nullable [] read(Pack pack, Block block) {
        try (RandomAccessFile file = new RandomAccessFile(fileOf(pack).toFile(), "r")) {
            byte[] stored = new byte[block.length()];
            file.seek(block.position() - pack.indexAt());
            file.readFully(stored);
            return block.matches(stored) ? stored : null;
        } catch (IOException missing) {
            return null;
        }
    }

    /** Returns false if the disk does not accept the copy. */
    synchronized boolean write(Pack pack, byte[] index) {
        try {
            Files.createDirectories(directory);
            Files.move(Files.write(directory.resolve("new"), index), fileOf(pack), StandardCopyOption.ATOMIC_MOVE);
            return true;
        } catch (IOException failure) {
            LOG.debug("index of a pack not copied to the disk pack=[{}]", pack.key(), failure);
            return false;
        }
    }

    /** Deletes the copies of all other packs. */
    synchronized void retain(List<Pack> packs) throws IOException {
        if (Files.isDirectory(directory)) {
            Set<Path> unused;
            try (Stream<Path> files = Files.list(directory)) {
                unused = files.collect(Collectors.toCollection(HashSet::new));
            }
            packs.forEach(pack -> unused.remove(fileOf(pack)));
            for (Path file : unused) {
                Files.deleteIfExists(file);
            }
        }
    }
}
