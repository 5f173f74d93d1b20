package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.store.log.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.lucene.tests.mockfile.FilterFileChannel;
import org.apache.lucene.tests.mockfile.FilterFileSystemProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A thread that is interrupted while it reads a segment does not disturb the segment's other users. */
class InterruptedReaderTest {
    @TempDir
    private Path directory;

    private final Disk disk = new Disk();
    private Segment segment;

    @BeforeEach
    void open() throws IOException {
        segment = Segment.open(disk.wrapPath(directory), 0, StoreRig.SEGMENT);
        segment.write(ByteBuffer.wrap(new byte[] {7}), 3);
    }

    @AfterEach
    void close() throws IOException {
        segment.close();
    }

    private void interruptAReader() {
        CompletableFuture.runAsync(() -> {
                    Thread.currentThread().interrupt();
                    assertThatThrownBy(() -> segment.read(ByteBuffer.allocate(1), 0))
                            .isInstanceOf(ClosedByInterruptException.class);
                    assertThat(Thread.interrupted()).isTrue();
                })
                .orTimeout(20, TimeUnit.SECONDS)
                .join();
    }

    @Test
    void othersRead() throws IOException {
        disk.meanwhile = this::interruptAReader;
        ByteBuffer one = ByteBuffer.allocate(1);
        assertThat(segment.read(one, 3)).isTrue();
        assertThat(one.get(0)).isEqualTo((byte) 7);
        disk.meanwhile = this::interruptAReader;
        assertThat(segment.load(0, 10)).isTrue();
    }

    @Test
    void othersWriteAndFlush() throws IOException {
        disk.meanwhile = this::interruptAReader;
        segment.sync();
        disk.meanwhile = this::interruptAReader;
        segment.write(ByteBuffer.wrap(new byte[] {8}), 4);
        assertThat(segment.map().get(4)).isEqualTo((byte) 8);
    }

    @Test
    void readChannelIsOpenBeforeTheFileIsUnlinked() throws IOException {
        Files.delete(segment.file());
        ByteBuffer one = ByteBuffer.allocate(1);
        assertThat(segment.read(one, 3)).isTrue();
        assertThat(one.get(0)).isEqualTo((byte) 7);
    }

    /** Runs an action once during a disk operation. An interrupt closes a channel, as it does a real one. */
    private static final class Disk extends FilterFileSystemProvider {
        private Runnable meanwhile = () -> {};

        Disk() {
            super("disk://", FileSystems.getDefault());
        }

        @Override
        public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
                throws IOException {
            return new FilterFileChannel(super.newFileChannel(path, options, attributes)) {
                private void use() throws IOException {
                    Runnable once = meanwhile;
                    meanwhile = () -> {};
                    once.run();
                    if (Thread.currentThread().isInterrupted()) {
                        close();
                        throw new ClosedByInterruptException();
                    }
                    if (!isOpen()) {
                        throw new ClosedChannelException();
                    }
                }

                @Override
                public int read(ByteBuffer into, long position) throws IOException {
                    use();
                    return super.read(into, position);
                }

                @Override
                public int write(ByteBuffer from, long position) throws IOException {
                    use();
                    return super.write(from, position);
                }

                @Override
                public void force(boolean metaData) throws IOException {
                    use();
                    super.force(metaData);
                }
            };
        }
    }
}
