package io.pharos.protocol.internal.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream.BLOCKSIZE;
import net.jpountz.lz4.LZ4FrameOutputStream.FLG.Bits;
import org.junit.jupiter.api.Test;

/** Compares our blocks and frames with those of lz4-java, which Apache RocketMQ's clients use. */
class Lz4Test {
    private static final Lz4Blocks OURS = new JavaLz4Blocks();
    private static final Lz4Blocks LIBRARY = new NativeLz4Blocks();

    private final Random random = new Random(1);

    /** Literals, near and far repeats and runs, of lengths around those at which the encoding changes. */
    private byte[] content(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        int maxRun = 1 << random.nextInt(2, 11);
        for (int at = 1; at < length; at += random.nextInt(maxRun)) {
            int distance = 1 + random.nextInt(Math.min(at, 1 << random.nextInt(18)));
            for (int end = Math.min(length, at + 1 + random.nextInt(maxRun)); at < end; at++) {
                bytes[at] = bytes[at - distance];
            }
        }
        return bytes;
    }

    private static ByteBuffer compress(Lz4Blocks blocks, byte[] content) {
        ByteBuffer source =
                ByteBuffer.allocate(content.length + 5).put(5, content).slice(2, content.length + 3);
        ByteBuffer target = ByteBuffer.allocate(Lz4Blocks.maxBlockBytes(content.length) + 7);
        return target.slice(7, blocks.compress(source, 3, content.length, target, 7));
    }

    private static byte[] decompress(Lz4Blocks blocks, ByteBuffer block, int maxBytes) throws IOException {
        ByteBuffer target = ByteBuffer.allocate(maxBytes + 9);
        int length = blocks.decompress(block, 0, block.limit(), target, 9, maxBytes);
        return Arrays.copyOfRange(target.array(), 9, 9 + length);
    }

    @Test
    void eachReadsTheOthersBlocksAndOursAreAboutAsSmall() throws IOException {
        long ourBytes = 0;
        long libraryBytes = 0;
        for (int length : IntStream.concat(IntStream.range(1, 600), random.ints(60, 600, 256 << 10))
                .toArray()) {
            for (byte[] content : new byte[][] {content(length), new byte[length]}) {
                ByteBuffer ours = compress(OURS, content);
                ByteBuffer theirs = compress(LIBRARY, content);
                assertThat(decompress(LIBRARY, ours, length)).isEqualTo(content);
                assertThat(decompress(OURS, ours, length)).isEqualTo(content);
                assertThat(decompress(OURS, theirs.asReadOnlyBuffer(), length)).isEqualTo(content);
                assertThatThrownBy(() -> decompress(OURS, ours, length - 1)).isInstanceOf(IOException.class);
                ourBytes += ours.limit();
                libraryBytes += theirs.limit();
            }
        }
        assertThat(ourBytes).isLessThan(libraryBytes * 11 / 10);
    }

    @Test
    void corruptBlockFailsOnlyWithAnIoException() {
        int failures = 0;
        for (int round = 0; round < 20_000; round++) {
            ByteBuffer block = compress(OURS, content(random.nextInt(20, 400)));
            block.put(random.nextInt(block.limit()), (byte) random.nextInt());
            try {
                assertThat(decompress(OURS, block.limit(block.limit() - random.nextInt(3)), 400))
                        .hasSizeLessThanOrEqualTo(400);
            } catch (IOException corrupt) {
                failures++;
            }
        }
        assertThat(failures).isGreaterThan(10_000);
    }

    private static byte[] libraryFrame(byte[] content, BLOCKSIZE size, Bits... options) throws IOException {
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        try (OutputStream out = new LZ4FrameOutputStream(frame, size, content.length, options)) {
            out.write(content);
        }
        return frame.toByteArray();
    }

    private static byte[] checkedFrame(byte[] content, BLOCKSIZE size) throws IOException {
        return libraryFrame(
                content, size, Bits.BLOCK_INDEPENDENCE, Bits.BLOCK_CHECKSUM, Bits.CONTENT_CHECKSUM, Bits.CONTENT_SIZE);
    }

    @Test
    void eachReadsTheOthersFrames() throws IOException {
        for (int length : new int[] {0, 1, 15, 16, 17, 39, 65_536, 600_001}) {
            byte[] content = content(length);
            for (BLOCKSIZE size : BLOCKSIZE.values()) {
                assertThat(Lz4FrameReader.read(OURS, checkedFrame(content, size), length))
                        .isEqualTo(content);
                assertThat(BodyCodec.decompress(BodyCodec.LZ4, libraryFrame(content, size, Bits.BLOCK_INDEPENDENCE)))
                        .isEqualTo(content);
            }
            byte[] ours = BodyCodec.compress(BodyCodec.LZ4, content);
            try (InputStream in = new LZ4FrameInputStream(new ByteArrayInputStream(ours))) {
                assertThat(in.readAllBytes()).isEqualTo(content);
            }
        }
    }

    @Test
    void framesMayFollowEachOtherWithinTheLimit() throws IOException {
        byte[] frame = checkedFrame(new byte[1 << 20], BLOCKSIZE.SIZE_4MB);
        byte[] skippable = {0x53, 0x2A, 0x4D, 0x18, 1, 0, 0, 0, 42};
        byte[] all = ByteBuffer.allocate(2 * frame.length + skippable.length)
                .put(frame)
                .put(skippable)
                .put(frame)
                .array();

        assertThat(Lz4FrameReader.read(OURS, all, 2 << 20)).hasSize(2 << 20);
        assertThatThrownBy(() -> Lz4FrameReader.read(OURS, all, (2 << 20) - 1)).hasMessageContaining("more than");
    }

    @Test
    void everyTruncationAndEveryChangedByteOfACheckedFrameIsRefused() throws IOException {
        byte[] frame = checkedFrame(content(300), BLOCKSIZE.SIZE_64KB);
        for (int at = 0; at < frame.length; at++) {
            byte[] truncated = Arrays.copyOf(frame, at);
            byte[] changed = frame.clone();
            changed[at] ^= 1;
            assertThatThrownBy(() -> Lz4FrameReader.read(OURS, truncated, 1000)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> Lz4FrameReader.read(OURS, changed, 1000)).isInstanceOf(IOException.class);
        }
    }
}
