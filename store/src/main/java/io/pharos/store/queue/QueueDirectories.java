package io.pharos.store.queue;

import io.pharos.base.FileOps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The directories of the queues, as in Apache RocketMQ: {@code TOPIC/QUEUE_ID} under one root for each type of topic.
 *
 * @param inMemory counts the entries of all queues that are only in memory
 */
public record QueueDirectories(
        Path ordinary, int fileEntries, Path batched, int batchFileEntries, OpenFiles openFiles, AtomicLong inMemory) {
    /** The size of an entry of a batch topic's queue. */
    public static final int BATCH_ENTRY_BYTES = BatchIndex.ENTRY_BYTES;

    private static final int MAX_OPEN_FILES = 1024;

    public QueueDirectories(Path ordinary, int fileEntries, Path batched, int batchFileEntries) {
        this(ordinary, fileEntries, batched, batchFileEntries, new OpenFiles(MAX_OPEN_FILES), new AtomicLong());
    }

    /** An empty index for an ordinary queue. */
    MessageIndex messageIndex(QueueKey name) {
        QueueFiles files = new QueueFiles(path(name, false), Entries.BYTES, fileEntries, openFiles);
        return new MessageIndex(new EntryLog(name, files, inMemory));
    }

    /** An empty index for a queue of a batch topic. */
    BatchIndex batchIndex(QueueKey name) {
        QueueFiles files = new QueueFiles(path(name, true), BATCH_ENTRY_BYTES, batchFileEntries, openFiles);
        return new BatchIndex(new EntryLog(name, files, inMemory));
    }

    Path path(QueueKey name, boolean isBatched) {
        return (isBatched ? batched : ordinary).resolve(name.topic()).resolve(Integer.toString(name.queueId()));
    }

    /** Whether there is no directory of any topic. */
    public boolean isEmpty() throws IOException {
        return children(ordinary).isEmpty() && children(batched).isEmpty();
    }

    /** The queues that have a directory. */
    Set<QueueKey> list() throws IOException {
        Set<QueueKey> found = new HashSet<>();
        for (Path root : List.of(ordinary, batched)) {
            for (String topic : children(root)) {
                children(root.resolve(topic)).stream()
                        .filter(queue -> queue.matches("[0-9]{1,9}"))
                        .forEach(queue -> found.add(new QueueKey(topic, Integer.parseInt(queue))));
            }
        }
        return found;
    }

    private static List<String> children(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(directory)) {
            return all.map(path -> String.valueOf(path.getFileName())).toList();
        }
    }

    /** Deletes the directories of a topic whose queues have been deleted. */
    void deleteTopic(String topic) throws IOException {
        QueueFiles.deleteDirectory(ordinary.resolve(topic));
        QueueFiles.deleteDirectory(batched.resolve(topic));
    }

    /** Flushes the directories of topics, and then the roots. */
    void sync(Set<Path> topics) throws IOException {
        for (Path directory :
                Stream.concat(topics.stream(), Stream.of(ordinary, batched)).toList()) {
            if (Files.isDirectory(directory)) {
                FileOps.system().syncFolder(directory);
            }
        }
    }
}
