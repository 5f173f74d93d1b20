package io.pharos.simulation;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.pharos.simulation.internal.disk.Disk;
import io.pharos.simulation.internal.runtime.Simulator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/** Tests of the simulated disk, which run in a simulated process. */
final class DiskChecks {
    private static final int PAGE = 4096;

    private DiskChecks() {}

    private static Disk disk() {
        return Simulator.get().currentProcess().machine().disk();
    }

    static void powerFailure() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        Set<String> outcomes = new TreeSet<>();
        for (int round = 0; round < 100; round++) {
            Path written = Files.createTempDirectory("disk").resolve("written");
            try (FileChannel file = FileChannel.open(written, CREATE, WRITE)) {
                file.write(page('a'), 0);
                file.write(page('a'), PAGE);
                file.force(false);
                file.write(page('b'), PAGE);
                file.write(page('c'), 2 * PAGE);
            }
            Path renamed = Files.move(written, written.resolveSibling("renamed"));
            disk().losePower(random);
            outcomes.add(Files.readString(renamed).replaceAll("(.)\\1+", "$1").replace('\0', '0'));
        }
        assertThat(outcomes).containsExactly("a", "a0", "ab", "ab0", "abc", "ac");
    }

    static void writeBack() throws Exception {
        Path file = Files.writeString(Files.createTempDirectory("disk").resolve("file"), "old");
        Thread.sleep(36_000);
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 10; round++) {
            disk().losePower(random);
        }
        assertThat(file).hasContent("old");
    }

    static void fullAndFailing() throws IOException {
        Path directory = Files.createTempDirectory("disk");
        Path spare = Files.write(directory.resolve("spare"), new byte[PAGE]);
        try (FileChannel file = FileChannel.open(directory.resolve("file"), CREATE, WRITE)) {
            file.write(page('a'), 0);
            disk().fill(0);
            assertThat(file.write(page('b'), PAGE / 2)).isEqualTo(PAGE / 2);
            assertThatIOException()
                    .isThrownBy(() -> file.write(page('b'), PAGE))
                    .withMessageContaining("No space");
            Files.delete(spare);
            assertThat(file.write(page('b'), PAGE)).isEqualTo(PAGE);
            assertThat(Files.getFileStore(directory).getUsableSpace()).isZero();

            disk().fail();
            assertThatIOException().isThrownBy(() -> file.write(page('c'), 0)).withMessage("Input/output error");
            assertThatIOException().isThrownBy(() -> file.force(false)).withMessage("Input/output error");
        }
    }

    private static ByteBuffer page(char content) {
        byte[] bytes = new byte[PAGE];
        Arrays.fill(bytes, (byte) content);
        return ByteBuffer.wrap(bytes);
    }
}
