package io.pharos.store.index;

import io.pharos.store.file.Checkpoint;
import io.pharos.store.file.StoreDirectory;
import io.pharos.store.log.CommitLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Loads the key index files at startup. Unusable files are deleted, because they can be rebuilt from the log. */
public final class IndexLoader {
    private final Path directory;
    private final IndexLayout settings;
    private final CommitLog log;
    private final List<String> report;

    public IndexLoader(Path directory, IndexLayout settings, CommitLog log, List<String> report) {
        this.directory = directory;
        this.settings = settings;
        this.log = log;
        this.report = report;
    }

    /**
     * Opens the usable files, ordered by the offset of their first message.
     *
     * @param checkpoint identifies the files that were completely flushed. After a crash, the first file that was not
     *     is the last one opened, and must not be trusted
     */
    public List<IndexFile> open(Checkpoint checkpoint, boolean crashed) throws IOException {
        Files.createDirectories(directory);
        List<IndexFile> found = new ArrayList<>();
        for (Path path : paths()) {
            long bytes = Files.size(path);
            if (bytes == settings.fileBytes()) {
                openOrDelete(path, found);
                continue;
            }
            Files.delete(path);
            boolean wasJustCreated = crashed && bytes == 0;
            if (!wasJustCreated) {
                report.add("the key index file " + path + " had " + bytes
                        + " bytes; maxHashSlotNum and maxIndexNum make " + settings.fileBytes()
                        + ". It is rebuilt from the commit log");
            }
        }
        found.sort(Comparator.comparingLong(file -> file.header().begin()));
        reportLoss(found, checkpoint);
        List<IndexFile> kept = new ArrayList<>();
        boolean trusted = true;
        for (IndexFile file : found) {
            boolean last = file == found.getLast();
            boolean torn = crashed && (last || file.header().endMillis() > checkpoint.indexMillis());
            if (trusted && isUsable(file, kept, torn)) {
                kept.add(file);
                trusted = !torn;
            } else {
                file.delete();
            }
        }
        return kept;
    }

    private void openOrDelete(Path path, List<IndexFile> found) throws IOException {
        try {
            found.add(IndexFile.open(path, settings));
        } catch (IOException unreadable) {
            Files.delete(path);
            report.add("the key index file " + path + " cannot be read (" + StoreDirectory.reason(unreadable)
                    + ") and is rebuilt from the commit log");
        }
    }

    private List<Path> paths() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(file -> String.valueOf(file.getFileName()).matches("[0-9]{17}"))
                    .filter(Files::isRegularFile)
                    .sorted()
                    .toList();
        }
    }

    private void reportLoss(List<IndexFile> found, Checkpoint checkpoint) {
        long last = found.stream().mapToLong(file -> file.header().end()).max().orElse(-1);
        long first = Math.max(last + 1, log.start());
        if (first <= checkpoint.indexed()) {
            report.add("the key index in " + directory + " lacks messages from offset " + first + " to "
                    + checkpoint.indexed() + "; they are indexed again");
        }
    }

    private boolean isUsable(IndexFile file, List<IndexFile> before, boolean torn) {
        IndexHeader header = file.header();
        if (header.isEmpty()) {
            return false;
        }
        boolean follows =
                before.isEmpty() || header.begin() >= before.getLast().header().end();
        boolean whole = torn || (file.isPlausible() && header.end() < log.end());
        if (follows && whole && header.begin() < log.end()) {
            return true;
        }
        report.add("the key index file " + file.path() + " was corrupt and is rebuilt from the commit log");
        return false;
    }
}
