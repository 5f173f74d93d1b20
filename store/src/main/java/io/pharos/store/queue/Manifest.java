package io.pharos.store.queue;

import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Records which queues exist and how far each reaches at least. That distinguishes a lost consume queue from one that
 * never existed, and keeps offsets from restarting at 0. It also records the log offsets at which topics were deleted.
 *
 * <p>The file {@code queues} has tab-separated fields. Each queue has a line with topic, queue id, and first and next
 * offset as in {@link Queues.Extent}. Each deleted topic has a line with topic and log offset. Thread-safe once it has
 * been read.
 */
public final class Manifest {
    private static final int QUEUE_FIELDS = 4;
    private static final int TOPIC_FIELDS = 2;

    private final GenerationalFile file;
    private Content last = Content.NONE;

    public Manifest(Path root, FileOps files) {
        file = GenerationalFile.sealed(root.resolve("queues"), 2, files);
    }

    /**
     * The content of the manifest.
     *
     * @param begun by topic, the log offset before which records belong to a deleted topic of the same name
     */
    public record Content(Map<QueueKey, Queues.Extent> queues, Map<String, Long> begun) {
        public static final Content NONE = new Content(Map.of(), Map.of());

        public Content {
            queues = Map.copyOf(queues);
            begun = Map.copyOf(begun);
        }
    }

    /** Reads the last content. It is empty if the file was never written or is corrupt; corruption is reported. */
    public Content read(List<String> report) throws IOException {
        GenerationalFile.Loaded loaded = file.load();
        report.addAll(loaded.problems());
        Map<QueueKey, Queues.Extent> extents = new HashMap<>();
        Map<String, Long> begun = new HashMap<>();
        String text = new String(loaded.content().orElse(new byte[0]), StandardCharsets.UTF_8);
        for (String line : text.lines().toList()) {
            String[] fields = line.split("\t", -1);
            if (fields.length == TOPIC_FIELDS) {
                begun.put(fields[0], Long.parseLong(fields[1]));
                continue;
            }
            if (fields.length != QUEUE_FIELDS) {
                throw new IOException(file.path() + " has an invalid line: [" + line + "]; delete its generations");
            }
            extents.put(
                    new QueueKey(fields[0], Integer.parseInt(fields[1])),
                    new Queues.Extent(Long.parseLong(fields[2]), Long.parseLong(fields[3])));
        }
        last = new Content(extents, begun);
        return last;
    }

    /**
     * Adds to the last content that the next startup must rebuild a queue. Later writes to its files would hide the
     * corruption.
     *
     * @param extent the last known extent of the queue
     */
    synchronized void persistCorrupt(QueueKey queue, Queues.Extent extent) throws IOException {
        Map<QueueKey, Queues.Extent> queues = new HashMap<>(last.queues());
        queues.put(queue, extent.asCorrupt());
        write(new Content(queues, last.begun()));
    }

    /** Persists the log offsets at which topics were deleted, and keeps the last content for the queues. */
    public synchronized void persistTopicStarts(Map<String, Long> begun) throws IOException {
        write(new Content(last.queues(), begun));
    }

    /**
     * Writes the content if it has changed.
     *
     * @param content called under this lock, so that no earlier update is undone
     */
    public synchronized void write(Supplier<Content> content) throws IOException {
        write(content.get());
    }

    private void write(Content content) throws IOException {
        if (content.equals(last)) {
            return;
        }
        StringBuilder text = new StringBuilder(content.queues().size() * 40);
        content.begun()
                .forEach((topic, offset) ->
                        text.append(topic).append('\t').append(offset).append('\n'));
        content.queues()
                .forEach((name, extent) -> text.append(name.topic())
                        .append('\t')
                        .append(name.queueId())
                        .append('\t')
                        .append(extent.first())
                        .append('\t')
                        .append(extent.next())
                        .append('\n'));
        file.write(text.toString().getBytes(StandardCharsets.UTF_8));
        last = content;
    }
}
