package io.pharos.store.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A file channel that several threads share. An interrupt of one of them during I/O closes the channel for all, so it
 * is reopened on the next use. Thread-safe.
 */
public final class SharedFile {
    private volatile FileChannel channel;

    public SharedFile(FileChannel channel) {
        this.channel = channel;
    }

    /**
     * Returns the open channel.
     *
     * @param path the file's current path
     */
    public FileChannel open(Path path) throws IOException {
        FileChannel current = channel;
        if (current.isOpen()) {
            return current;
        }
        synchronized (this) {
            current = channel;
            if (!current.isOpen()) {
                current = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
                channel = current;
            }
            return current;
        }
    }

    public void close() throws IOException {
        channel.close();
    }
}
