package io.pharos.store;

import io.pharos.base.Clock;
import io.pharos.store.file.DiskSpace;
import io.pharos.store.file.StoreDirectory;
import io.pharos.store.recovery.StoreLoader;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The components of a recovered store. None of them has started a thread. */
record StoreParts(
        StoreDirectory directory,
        StoreLoader.Opened opened,
        QueueReader reader,
        LogWriter writer,
        Retention retention,
        LogFlusher flusher,
        Checkpoints checkpoints) {
    private static final Logger LOG = LoggerFactory.getLogger(MessageStore.class);

    /** Locks a store directory, and recovers it after a crash. See {@link MessageStore#open}. */
    static StoreParts load(
            StoreSettings settings,
            RetentionSettings retention,
            ReadLimits limits,
            long memoryBytes,
            Clock clock,
            ArrivalListener arrivals,
            DiskSpace disk)
            throws IOException {
        long startNanos = clock.monotonicNanos();
        StoreDirectory directory = StoreDirectory.open(settings.root(), settings.commitLog());
        try {
            Retention.deleteLeftovers(settings.root());
            StoreLoader.Opened opened = new StoreLoader(settings.layout(), directory.crashed()).open();
            opened.report().forEach(line -> LOG.warn("store put right what=[{}]", line));
            LOG.info(
                    "store opened folder=[{}] crashed=[{}] from=[{}] to=[{}] recordsRead=[{}] millis=[{}]",
                    settings.root(),
                    directory.crashed(),
                    opened.log().start(),
                    opened.log().end(),
                    opened.records(),
                    (clock.monotonicNanos() - startNanos) / 1_000_000);
            directory.markInUse();
            QueueReader reader = new QueueReader(opened.log(), opened.queues(), limits, memoryBytes);
            LogWriter writer = new LogWriter(opened, settings, clock, arrivals);
            Retention cleaner = new Retention(settings, retention, opened, writer, disk, clock);
            LogFlusher flusher = new LogFlusher(opened.log(), settings, clock, writer);
            Checkpoints checkpoints = new Checkpoints(settings, opened, writer, flusher, clock);
            return new StoreParts(directory, opened, reader, writer, cleaner, flusher, checkpoints);
        } catch (IOException | RuntimeException failure) {
            directory.close();
            throw failure;
        }
    }
}
