package io.pharos.nameserver.fence;

import io.pharos.base.FileOps;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** The real file system until a chosen operation. That operation fails halfway, and all later ones fail too. */
final class FailingFileOps implements FileOps {
    private final FileOps real = FileOps.system();
    private int left = Integer.MAX_VALUE;

    /** Lets this many more operations succeed. */
    void failAfter(int operations) {
        left = operations;
    }

    @Override
    public byte[] read(Path file) throws IOException {
        return real.read(file);
    }

    @Override
    public void writeAndSync(Path file, byte[] content) throws IOException {
        if (left == 0) {
            left--;
            real.writeAndSync(file, Arrays.copyOf(content, content.length / 2));
        }
        step();
        real.writeAndSync(file, content);
    }

    @Override
    public void append(Path file, byte[] content) throws IOException {
        step();
        real.append(file, content);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        step();
        real.rename(from, to);
    }

    @Override
    public void syncFolder(Path directory) throws IOException {
        step();
        real.syncFolder(directory);
    }

    @Override
    public List<Path> list(Path directory) throws IOException {
        return real.list(directory);
    }

    @Override
    public void delete(Path file) throws IOException {
        step();
        real.delete(file);
    }

    @Override
    public void createFolders(Path directory) throws IOException {
        step();
        real.createFolders(directory);
    }

    private void step() throws IOException {
        if (left <= 0) {
            throw new IOException("no space left");
        }
        left--;
    }
}
