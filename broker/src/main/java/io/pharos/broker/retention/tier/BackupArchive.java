package io.pharos.broker.retention.tier;

import io.pharos.protocol.frame.Quoted;
import io.pharos.store.object.ObjectStore;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** A backup as one object: a ZIP file of a directory. Its key has the store's generation, the log offset, a random number, a
 * sequence number and the object's checksum. */
final class BackupArchive {
    static final String PREFIX = "backups/";

    private static final int RANGE_BYTES = 8 * 1024 * 1024;

    /** Earlier builds wrote no sequence number. */
    private static final Pattern SEQUENCE = Pattern.compile("-n(\\d{1,18})-");

    /** Oldest first. A promoted replica may have a shorter log than the master before it, so the offset does not tell. */
    static final Comparator<String> ORDER = Comparator.<String, String>comparing(key -> key.split("-", 2)[0])
            .thenComparingLong(BackupArchive::sequenceOf)
            .thenComparing(Comparator.naturalOrder());

    private BackupArchive() {}

    private static long sequenceOf(String key) {
        Matcher sequence = SEQUENCE.matcher(key);
        return sequence.find() ? Long.parseLong(sequence.group(1)) : 0;
    }

    /** A number above those of all stored backups, including the ones that only an earlier master knew. */
    static long nextSequence(ObjectStore objects) throws IOException {
        return 1
                + objects.list(PREFIX).stream()
                        .mapToLong(backup -> sequenceOf(backup.key()))
                        .max()
                        .orElse(0);
    }

    /** Writes the archive of a directory, and returns its key. */
    static String write(Path directory, Path file, int generation, long offset, long sequence) throws IOException {
        CRC32C checksum = new CRC32C();
        try (Stream<Path> files = Files.list(directory);
                ZipOutputStream zip = new ZipOutputStream(
                        new BufferedOutputStream(new CheckedOutputStream(Files.newOutputStream(file), checksum)))) {
            zip.setLevel(Deflater.BEST_SPEED);
            for (Path each : files.sorted().toList()) {
                zip.putNextEntry(new ZipEntry(String.valueOf(each.getFileName())));
                Files.copy(each, zip);
            }
        }
        return String.format(
                        Locale.ROOT,
                        "%s%04d-%020d-%016x-n%d",
                        PREFIX,
                        generation,
                        offset,
                        ThreadLocalRandom.current().nextLong(),
                        sequence)
                + suffixOf(checksum);
    }

    private static String suffixOf(CRC32C checksum) {
        return String.format(Locale.ROOT, "-%08x.zip", checksum.getValue());
    }

    /** Copies an archive to a stream, and returns whether its checksum is right. */
    static boolean download(ObjectStore objects, String key, long size, OutputStream out) throws IOException {
        CRC32C checksum = new CRC32C();
        for (long at = 0; at < size; at += RANGE_BYTES) {
            byte[] bytes = objects.get(key, at, (int) Math.min(RANGE_BYTES, size - at));
            checksum.update(bytes);
            out.write(bytes);
        }
        return key.endsWith(suffixOf(checksum));
    }

    static void extract(Path file, Path directory) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!entry.getName().matches("\\.?\\w[\\w.-]{0,200}")) {
                    throw new IOException("the backup has a file named " + Quoted.bounded(entry.getName()));
                }
                try (FileOutputStream out =
                        new FileOutputStream(directory.resolve(entry.getName()).toFile())) {
                    zip.transferTo(out);
                    out.getFD().sync();
                }
            }
        }
    }
}
