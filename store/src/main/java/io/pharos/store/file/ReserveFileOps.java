package io.pharos.store.file;

import io.pharos.base.FileOps;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Lets files other than the log use the disk reserve. */
record ReserveFileOps(FileOps files, DiskReserve reserve, boolean onlyAppends) implements FileOps {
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
        if (onlyAppends) {
            files.writeAndSync(file, content);
        } else {
            reserve.run(() -> files.writeAndSync(file, content));
        }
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
