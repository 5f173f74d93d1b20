package io.pharos.broker.tier.internal;

import io.pharos.protocol.frame.Quoted;
import io.pharos.store.internal.object.ObjectStore;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** A backup as one object: a ZIP file of a directory. Keys sort by age, and end with the object's checksum. */
final class BackupArchive {
    static final String PREFIX = "backups/";

    private static final int RANGE_BYTES = 8 * 1024 * 1024;

    private BackupArchive() {}

    /** Writes the archive of a directory, and returns its key. */
    static String write(Path directory, Path file, int generation, long offset) throws IOException {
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
                        "%s%04d-%020d-%016x",
                        PREFIX,
                        generation,
                        offset,
                        ThreadLocalRandom.current().nextLong())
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
