package io.pharos.broker.core.statelog;

import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * The offset before which the log is a copy of an Apache RocketMQ master's. It is stored as a decimal number, so that a replay
 * after a crash skips the same records. Thread-safe.
 */
final class ApacheLogEnd {
    private static final long FOLLOWING = Long.MAX_VALUE;
    private static final int GENERATIONS = 2;

    private final GenerationalFile file;
    private volatile long offset;

    ApacheLogEnd(Path path, FileOps files) {
        file = GenerationalFile.sealed(path, GENERATIONS, files);
    }

    boolean covers(long recordOffset) {
        return recordOffset < offset;
    }

    boolean isFollowing() {
        return offset == FOLLOWING;
    }

    /** The broker may have another master or role than before, so the copy ends with the log. */
    synchronized void load(long logEnd) throws IOException {
        offset = file.load()
                .content()
                .map(text -> Long.parseLong(new String(text, StandardCharsets.US_ASCII)))
                .orElse(0L);
        stopFollowing(logEnd);
    }

    synchronized void follow() throws IOException {
        set(FOLLOWING);
    }

    synchronized void stopFollowing(long logEnd) throws IOException {
        set(Math.min(offset, logEnd));
    }

    synchronized void truncated(long logEnd) throws IOException {
        if (offset != FOLLOWING) {
            stopFollowing(logEnd);
        }
    }

    /** Writes every generation, because an earlier, higher offset would hide this broker's own changes. */
    private void set(long next) throws IOException {
        if (next != offset) {
            for (int i = 0; i < GENERATIONS; i++) {
                file.write(Long.toString(next).getBytes(StandardCharsets.US_ASCII));
            }
            offset = next;
        }
    }
}
