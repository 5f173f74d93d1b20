package io.pharos.broker.offset.internal.feature;

import io.pharos.base.FileOps;
import io.pharos.store.internal.file.DiskReserve;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Lets the offset journal use the disk reserve. The table does not, because each of its versions would take more of it, and
 * the journal has the changes.
 */
record JournalFileOps(FileOps files, DiskReserve reserve) implements FileOps {
    @Override
    public void append(Path file, byte[] content) throws IOException {
        reserve.run(() -> files.append(file, content));
    }

    @Override
    public byte[] read(Path file) throws IOException {
        return files.read(file);
    }

    @Override
    public void writeAndSync(Path file, byte[] content) throws IOException {
        files.writeAndSync(file, content);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        files.rename(from, to);
    }

    @Override
    public void syncFolder(Path directory) throws IOException {
        files.syncFolder(directory);
    }

    @Override
    public List<Path> list(Path directory) throws IOException {
        return files.list(directory);
    }

    @Override
    public void delete(Path file) throws IOException {
        files.delete(file);
    }

    @Override
    public void createFolders(Path directory) throws IOException {
        files.createFolders(directory);
    }
}
