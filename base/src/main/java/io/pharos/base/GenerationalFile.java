package io.pharos.base;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/**
 * A small file that is replaced as a whole and survives power loss, a full disk and corruption.
 *
 * <p>Each {@link #write} creates a new generation beside the named file, {@code <name>.gen-<number>}:
 *
 * <pre>
 * pharos-generation 1 crc32c=1a2b3c4d length=123 LF   (hexadecimal, decimal)
 * content, length bytes
 * </pre>
 *
 * <p>It is written under a temporary name, synced, renamed, and the directory is synced. The newest generations are
 * kept, and older ones are deleted. A <em>plain</em> file also has the bare content under its own name, replaced in the
 * same way, for other programs to read and replace. On load, that content wins whenever it is valid, and a generation
 * is used only when it is not. So a load returns the last successful write, or what another program has put there
 * since. A write that was in progress during a power loss may or may not be visible.
 *
 * <p>{@link #load} and {@link #write} are mutually exclusive and block on the disk.
 */
public final class GenerationalFile {
    private static final Pattern HEADER =
            Pattern.compile("pharos-generation 1 crc32c=([0-9a-f]{8}) length=([0-9]{1,10})");
    private static final int MAX_HEADER_BYTES = 80;
    private static final String CORRUPT_SUFFIX = ".damaged-";

    private final Path file;
    private final Path directory;
    private final String name;
    private final int kept;
    private final @Nullable Predicate<byte[]> plainValidity;
    private final FileOps ops;
    private final Pattern generationName;
    private final Pattern leftover;
    private final Object lock = new Object();

    /** The number of the newest generation, including corrupt ones. Negative until the directory has been scanned. */
    private long newest = -1;

    private GenerationalFile(Path file, int kept, @Nullable Predicate<byte[]> plainValidity, FileOps ops) {
        if (kept < 2) {
            throw new IllegalArgumentException("kept=" + kept + " must be 2 or more");
        }
        this.file = file.toAbsolutePath().normalize();
        Path parent = this.file.getParent();
        Path fileName = this.file.getFileName();
        if (parent == null || fileName == null) {
            throw new IllegalArgumentException("no file name in " + file);
        }
        this.directory = parent;
        this.name = fileName.toString();
        this.kept = kept;
        this.plainValidity = plainValidity;
        this.ops = ops;
        this.generationName = Pattern.compile(Pattern.quote(name) + "\\.gen-([0-9]{1,18})");
        this.leftover = Pattern.compile(Pattern.quote(name) + "(\\.gen-[0-9]{1,18})?\\.tmp");
    }

    /**
     * A file in Pharos's own format, which exists only as generations.
     *
     * @param file the base name of the generations; nothing is accessed before the first call
     * @param kept the number of generations to keep, including the newest; 2 or more
     */
    public static GenerationalFile sealed(Path file, int kept, FileOps ops) {
        return new GenerationalFile(file, kept, null, ops);
    }

    /**
     * A file whose bare content other programs may read and replace.
     *
     * @param file holds the bare content
     * @param kept the number of generations to keep, including the newest; 2 or more
     * @param validity whether bytes found in the file are usable
     */
    public static GenerationalFile plain(Path file, int kept, Predicate<byte[]> validity, FileOps ops) {
        return new GenerationalFile(file, kept, validity, ops);
    }

    /** The file's absolute path. */
    public Path path() {
        return file;
    }

    /**
     * Replaces the content. When this returns, the content is durable. If it throws, the old content remains, unless
     * the last step failed: the fsync of a directory that already shows the new content.
     *
     * @throws IOException names the file and the reason
     */
    public void write(byte[] content) throws IOException {
        writeGeneration(generation -> {
            if (plainValidity == null) {
                replace(generation, seal(content));
            } else {
                writeWithPlain(content, generation);
            }
        });
    }

    /** As {@link #write}, without holding the content in memory. Only for a sealed file. */
    public void writeStreamed(FileOps.Content content) throws IOException {
        requireSealed();
        writeGeneration(generation -> {
            Path temporary = directory.resolve(generation.getFileName() + ".tmp");
            CountingChecksum sum = new CountingChecksum();
            ops.streamAndSync(
                    temporary,
                    out -> {
                        out.write(sum.header());
                        content.writeTo(new CheckedOutputStream(out, sum));
                    },
                    sum::header);
            ops.rename(temporary, generation);
            ops.syncFolder(directory);
        });
    }

    private void requireSealed() {
        if (plainValidity != null) {
            throw new IllegalStateException("only a sealed file can be streamed: " + file);
        }
    }

    private void writeGeneration(GenerationWriter writer) throws IOException {
        synchronized (lock) {
            try {
                ops.createFolders(directory);
                if (newest < 0) {
                    newest = generations().stream()
                            .mapToLong(Generation::number)
                            .max()
                            .orElse(0);
                }
                dropOldGenerations();
                newest++;
                writer.write(directory.resolve(name + ".gen-" + newest));
            } catch (IOException failure) {
                throw new IOException("cannot write " + file + ": " + reason(failure), failure);
            }
        }
    }

    /**
     * Reads the newest valid content. Corrupt files are renamed to {@code <name>.damaged-<n>}, so that an operator can
     * inspect them and later starts ignore them.
     *
     * @throws IOException if the directory or a file cannot be read or renamed at all; it names the file and the reason
     */
    public Loaded load() throws IOException {
        return find(true);
    }

    /**
     * As {@link #load}, but leaves {@link Loaded#content} empty. Pass {@link Loaded#source} to {@link #openContent}.
     * Only for a sealed file.
     */
    public Loaded verify() throws IOException {
        requireSealed();
        return find(false);
    }

    /** Opens the content of a generation that {@link #verify} has found. */
    public InputStream openContent(Path generation) throws IOException {
        InputStream in = ops.open(generation);
        try {
            readHeader(in);
            return in;
        } catch (IOException failure) {
            in.close();
            throw failure;
        }
    }

    private Loaded find(boolean withContent) throws IOException {
        synchronized (lock) {
            List<String> problems = new ArrayList<>();
            try {
                Optional<Loaded> plain = plainValidity == null ? Optional.empty() : loadPlain(plainValidity, problems);
                Optional<Loaded> generation = withContent ? loadGeneration(problems) : verifyGeneration(problems);
                if (!problems.isEmpty()) {
                    ops.syncFolder(directory);
                }
                Loaded found = plain.or(() -> generation).orElse(Loaded.NOTHING);
                return new Loaded(found.content, found.source, problems, found.source == null && hasQuarantinedFiles());
            } catch (IOException failure) {
                throw new IOException(
                        "cannot read " + file + ": " + reason(failure) + "; make it readable or move it away", failure);
            }
        }
    }

    private Optional<Loaded> loadPlain(Predicate<byte[]> validity, List<String> problems) throws IOException {
        byte[] content;
        try {
            content = read(file);
        } catch (NoSuchFileException | FileNotFoundException none) {
            return Optional.empty();
        }
        if (validity.test(content)) {
            return Optional.of(new Loaded(content, file, List.of(), false));
        }
        quarantine(file, "its content is not valid, length=" + content.length, problems);
        return Optional.empty();
    }

    private Optional<Loaded> loadGeneration(List<String> problems) throws IOException {
        for (Generation generation : generations()) {
            newest = Math.max(newest, generation.number);
            byte[] sealed = read(generation.path);
            byte[] content = unseal(sealed);
            if (content != null) {
                return Optional.of(new Loaded(content, generation.path, List.of(), false));
            }
            quarantine(generation.path, "its checksum does not match, length=" + sealed.length, problems);
        }
        return Optional.empty();
    }

    private Optional<Loaded> verifyGeneration(List<String> problems) throws IOException {
        for (Generation generation : generations()) {
            newest = Math.max(newest, generation.number);
            CountingChecksum sum = new CountingChecksum();
            Matcher header;
            try (InputStream in = ops.open(generation.path)) {
                header = HEADER.matcher(readHeader(in));
                in.transferTo(new CheckedOutputStream(OutputStream.nullOutputStream(), sum));
            }
            if (header.matches()
                    && Long.parseLong(header.group(2)) == sum.length
                    && Long.parseLong(header.group(1), 16) == sum.getValue()) {
                return Optional.of(new Loaded(null, generation.path, List.of(), false));
            }
            quarantine(generation.path, "its checksum does not match, length=" + sum.length, problems);
        }
        return Optional.empty();
    }

    /** The first line, without its end; empty if it has none. */
    private static String readHeader(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next >= 0 && line.length() < MAX_HEADER_BYTES; next = in.read()) {
            if (next == '\n') {
                return line.toString();
            }
            line.append((char) next);
        }
        return "";
    }

    /** Reads a file, and adds its path to a failure that lacks it, such as the one for a directory in its place. */
    private byte[] read(Path path) throws IOException {
        try {
            return ops.read(path);
        } catch (FileSystemException | FileNotFoundException named) {
            throw named;
        } catch (IOException failure) {
            throw new IOException(path + " " + failure.getMessage(), failure);
        }
    }

    private void writeWithPlain(byte[] content, Path generation) throws IOException {
        try {
            replace(generation, seal(content));
            replace(file, content);
        } catch (IOException failure) {
            // The caller is told that nothing changed. So this generation must not be loaded later, when the plain file
            // is corrupt or does not exist yet.
            try {
                ops.delete(generation);
            } catch (IOException second) {
                failure.addSuppressed(second);
            }
            throw failure;
        }
    }

    private void replace(Path target, byte[] content) throws IOException {
        Path temporary = directory.resolve(target.getFileName() + ".tmp");
        ops.writeAndSync(temporary, content);
        ops.rename(temporary, target);
        ops.syncFolder(directory);
    }

    /** Frees space before a write, so that a failure here leaves the content unchanged. */
    private void dropOldGenerations() throws IOException {
        for (Path path : ops.list(directory)) {
            if (leftover.matcher(String.valueOf(path.getFileName())).matches()) {
                ops.delete(path);
            }
        }
        List<Generation> all = generations();
        for (Generation old : all.subList(Math.min(kept - 1, all.size()), all.size())) {
            ops.delete(old.path);
        }
    }

    /** Newest first. */
    private List<Generation> generations() throws IOException {
        List<Generation> found = new ArrayList<>();
        for (Path path : ops.list(directory)) {
            Matcher matcher = generationName.matcher(String.valueOf(path.getFileName()));
            if (matcher.matches()) {
                found.add(new Generation(Long.parseLong(matcher.group(1)), path));
            }
        }
        found.sort(Comparator.comparingLong(Generation::number).reversed());
        return found;
    }

    private void quarantine(Path corrupt, String why, List<String> problems) throws IOException {
        List<Path> taken = ops.list(directory);
        int number = 1;
        Path target = directory.resolve(name + CORRUPT_SUFFIX + number);
        while (taken.contains(target)) {
            number++;
            target = directory.resolve(name + CORRUPT_SUFFIX + number);
        }
        ops.rename(corrupt, target);
        problems.add(corrupt + " is corrupt (" + why + "), set aside as " + target);
    }

    private boolean hasQuarantinedFiles() throws IOException {
        return ops.list(directory).stream()
                .anyMatch(path -> String.valueOf(path.getFileName()).startsWith(name + CORRUPT_SUFFIX));
    }

    private static byte[] seal(byte[] content) {
        byte[] header = String.format("pharos-generation 1 crc32c=%08x length=%d%n", checksum(content), content.length)
                .replace("\r\n", "\n")
                .getBytes(StandardCharsets.US_ASCII);
        byte[] sealed = Arrays.copyOf(header, header.length + content.length);
        System.arraycopy(content, 0, sealed, header.length, content.length);
        return sealed;
    }

    private static byte @Nullable [] unseal(byte[] sealed) {
        int end = 0;
        int limit = Math.min(sealed.length, MAX_HEADER_BYTES);
        while (end < limit && sealed[end] != '\n') {
            end++;
        }
        Matcher header = HEADER.matcher(new String(sealed, 0, end, StandardCharsets.US_ASCII));
        if (end == limit || !header.matches()) {
            return null;
        }
        byte[] content = Arrays.copyOfRange(sealed, end + 1, sealed.length);
        boolean intact = Long.parseLong(header.group(2)) == content.length
                && Integer.parseUnsignedInt(header.group(1), 16) == checksum(content);
        return intact ? content : null;
    }

    private static int checksum(byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }

    private static String reason(IOException failure) {
        String kind = failure.getClass().getSimpleName();
        return failure.getMessage() == null ? kind : kind + " " + failure.getMessage();
    }

    private record Generation(long number, Path path) {}

    @FunctionalInterface
    private interface GenerationWriter {
        void write(Path generation) throws IOException;
    }

    /** The checksum and length of streamed content. */
    private static final class CountingChecksum implements Checksum {
        private final CRC32C crc = new CRC32C();
        private long length;

        /** Always of one size, so that it can overwrite its placeholder. */
        byte[] header() {
            return (String.format(Locale.ROOT, "pharos-generation 1 crc32c=%08x length=%010d", getValue(), length)
                            + '\n')
                    .getBytes(StandardCharsets.US_ASCII);
        }

        @Override
        public void update(int value) {
            crc.update(value);
            length++;
        }

        @Override
        public void update(byte[] bytes, int offset, int count) {
            crc.update(bytes, offset, count);
            length += count;
        }

        @Override
        public long getValue() {
            return crc.getValue();
        }

        @Override
        public void reset() {
            crc.reset();
            length = 0;
        }
    }

    /** What {@link #load} found. Immutable, except for the array, which the receiver owns. */
    public static final class Loaded {
        private static final Loaded NOTHING = new Loaded(null, null, List.of(), false);

        private final byte @Nullable [] content;
        private final @Nullable Path source;
        private final List<String> problems;
        private final boolean lost;

        private Loaded(byte @Nullable [] content, @Nullable Path source, List<String> problems, boolean lost) {
            this.content = content;
            this.source = source;
            this.problems = List.copyOf(problems);
            this.lost = lost;
        }

        /** The newest valid content; empty when there is none. */
        public Optional<byte[]> content() {
            return Optional.ofNullable(content);
        }

        /** Where the content came from; empty when there is none. */
        public Optional<Path> source() {
            return Optional.ofNullable(source);
        }

        /** One sentence per corrupt file that was found, for the log; empty if there was none. */
        public List<String> problems() {
            return problems;
        }

        /**
         * Whether content existed once and no valid copy remains. It stays true on each load until there is a valid
         * copy, or the corrupt files have been removed.
         */
        public boolean isLost() {
            return lost;
        }
    }
}
