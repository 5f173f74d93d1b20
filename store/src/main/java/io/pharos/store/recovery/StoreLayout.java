package io.pharos.store.recovery;

import io.pharos.protocol.message.DelayLevels;
import io.pharos.store.index.IndexLayout;
import java.nio.file.Path;

/** The settings that decide where a store's files are and what they contain. */
public record StoreLayout(
        Path root,
        Path commitLog,
        int segmentBytes,
        int queueFileEntries,
        int batchQueueFileEntries,
        DelayLevels delays,
        IndexLayout keyIndex) {
    public Path queueDirectory() {
        return root.resolve("consumequeue");
    }

    public Path batchQueueDirectory() {
        return root.resolve("batchconsumequeue");
    }

    public Path indexDirectory() {
        return root.resolve("index");
    }
}
