package io.pharos.store;

import io.pharos.store.file.FileDeleter;
import io.pharos.store.log.CommitLog;
import io.pharos.store.log.Segment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The segments of logs that a replica has set aside in order to copy its master's. They stay in {@code
 * commitlog-displaced/TIME/} until retention would have deleted them. Confined to the thread of retention.
 */
final class DisplacedSegments {
    private static final Logger LOG = LoggerFactory.getLogger(DisplacedSegments.class);

    private final Path root;

    /** Oldest first. */
    private final Deque<Displaced> files = new ArrayDeque<>();

    /** The segment is null for a file of an earlier run. */
    private record Displaced(
            Path file, long modifiedMillis, @Nullable Segment segment) {}

    DisplacedSegments(Path commitLog) throws IOException {
        root = commitLog.resolveSibling(commitLog.getFileName() + "-displaced");
        if (Files.isDirectory(root)) {
            try (Stream<Path> all = Files.walk(root, 2)) {
                for (Path file : all.filter(Files::isRegularFile).sorted().toList()) {
                    if (String.valueOf(file.getFileName()).matches("[0-9]{20}")) {
                        add(file, null);
                    }
                }
            }
        }
    }

    private void add(Path file, @Nullable Segment segment) throws IOException {
        files.add(new Displaced(file, Files.getLastModifiedTime(file).toMillis(), segment));
    }

    /** Moves all segments out of a log. */
    void takeFrom(CommitLog log, long nowMillis) throws IOException {
        long name = nowMillis;
        while (Files.exists(root.resolve(Long.toString(name)))) {
            name++;
        }
        Path target = Files.createDirectories(root.resolve(Long.toString(name)));
        LOG.warn("moving the commit log aside from=[{}] to=[{}] directory=[{}]", log.start(), log.end(), target);
        Deque<Segment> moved = new ArrayDeque<>();
        try {
            log.moveAll(target, moved::addFirst);
        } finally {
            for (Segment segment : moved) {
                add(segment.file(), segment);
            }
        }
    }

    boolean isEmpty() {
        return files.isEmpty();
    }

    /** Deletes the oldest file, if it was last written before a time and no reader holds it. */
    void deleteFirst(long beforeMillis, FileDeleter deleter) {
        Displaced first = files.peek();
        if (first == null
                || first.modifiedMillis >= beforeMillis
                || (first.segment != null && !first.segment.isFree())) {
            return;
        }
        files.remove();
        LOG.info("displaced segment deleted file=[{}]", first.file);
        if (first.segment == null) {
            deleter.add(first.file);
        } else {
            deleter.add(first.file, first.segment::shrink);
        }
    }
}
