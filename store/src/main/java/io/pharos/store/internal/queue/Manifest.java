package io.pharos.store.internal.queue;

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
 * Which queues there are and how far each goes at least: what tells a lost index from one that was never there, and
 * keeps offsets from beginning anew; and where in the log topics began anew. The file {@code queues}, one line per queue: topic,
 * queue, first and next offset as in {@link Queues.Extent}, between tabs; and one per topic that was deleted: topic and offset of
 * the log. Thread-safe once it was read.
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
     * What it says.
     *
     * @param begun offset of the log by topic: what lies before it belongs to a deleted topic of the name
     */
    public record Content(Map<QueueKey, Queues.Extent> queues, Map<String, Long> begun) {
        public static final Content NONE = new Content(Map.of(), Map.of());

        public Content {
            queues = Map.copyOf(queues);
            begun = Map.copyOf(begun);
        }
    }

    /** What was written last; nothing when it was never written or is damaged, which is told. */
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
     * Notes that the next start has to build a queue again, beside what was written last: whatever comes into its files from now
     * on hides that.
     *
     * @param extent what was known of it
     */
    synchronized void persistCorrupt(QueueKey queue, Queues.Extent extent) throws IOException {
        Map<QueueKey, Queues.Extent> queues = new HashMap<>(last.queues());
        queues.put(queue, extent.damaged());
        write(new Content(queues, last.begun()));
    }

    /** Notes where topics began anew, beside what was written last of the queues. */
    public synchronized void persistTopicStarts(Map<String, Long> begun) throws IOException {
        write(new Content(last.queues(), begun));
    }

    /**
     * Writes what there is to say, when that has changed.
     *
     * @param content asked with this locked, so that nothing which was noted before is taken back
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
