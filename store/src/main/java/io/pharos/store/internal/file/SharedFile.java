package io.pharos.store.internal.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * An open file of several threads. When one of them is interrupted while it uses the file, the system closes that to all: it
 * is opened again for whoever needs it next. Thread-safe.
 */
public final class SharedFile {
    private volatile FileChannel channel;

    public SharedFile(FileChannel channel) {
        this.channel = channel;
    }

    /**
     * The open file.
     *
     * @param path where it is now
     */
    public FileChannel open(Path path) throws IOException {
        FileChannel there = channel;
        if (there.isOpen()) {
            return there;
        }
        synchronized (this) {
            there = channel;
            if (!there.isOpen()) {
                there = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
                channel = there;
            }
            return there;
        }
    }

    public void close() throws IOException {
        channel.close();
    }
}
