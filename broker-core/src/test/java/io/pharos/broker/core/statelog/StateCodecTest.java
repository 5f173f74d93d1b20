package io.pharos.broker.core.statelog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateCodecTest {
    private static final SnapshotFormat FORMAT = SnapshotFormat.versioned("notes", 2);

    private static final class Row {
        final long number;
        final String text;
        final byte[] field;
        final byte[] blob;

        Row(Random random, int fieldBytes, int blobBytes) {
            number = random.nextLong();
            text = "\0" + (char) random.nextInt() + number;
            field = new byte[fieldBytes];
            blob = new byte[blobBytes];
            random.nextBytes(field);
            random.nextBytes(blob);
        }

        void write(Encoder out) {
            out.int8((int) number).int32((int) number).int64(number).bool(number < 0);
            out.utf(text).shortBytes(field).int32(blob.length).raw(blob);
        }

        void write(DataOutputStream out) throws IOException {
            out.writeByte((int) number);
            out.writeInt((int) number);
            out.writeLong(number);
            out.writeBoolean(number < 0);
            out.writeUTF(text);
            out.writeShort(field.length);
            out.write(field);
            out.writeInt(blob.length);
            out.write(blob);
        }

        void assertIsNext(Decoder in) {
            assertThat(in.int8()).isEqualTo((byte) number);
            assertThat(in.int32()).isEqualTo((int) number);
            assertThat(in.int64()).isEqualTo(number);
            assertThat(in.bool()).isEqualTo(number < 0);
            assertThat(in.utf()).isEqualTo(text);
            assertThat(in.shortBytes()).isEqualTo(field);
            assertThat(in.raw(in.int32())).isEqualTo(blob);
        }
    }

    /** Some fields exceed the buffers of the codec, and many cross their ends. */
    private static List<Row> rows() {
        Random random = new Random(1);
        List<Row> rows = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            int fieldBytes = i % 1_000 == 1 ? 0xFFFF : random.nextInt(20);
            int blobBytes = i % 1_000 == 500 ? 200_000 : random.nextInt(20);
            rows.add(new Row(random, fieldBytes, blobBytes));
        }
        return rows;
    }

    private static Decoder decoder(String hex) {
        return new Decoder(ByteBuffer.wrap(HexFormat.of().parseHex(hex)));
    }

    @Test
    void fixedFieldsAreThoseOfDataOutputInMemoryAndInAStream() throws IOException {
        List<Row> rows = rows();
        ByteArrayOutputStream reference = new ByteArrayOutputStream();
        reference.write(2);
        for (Row row : rows) {
            row.write(new DataOutputStream(reference));
        }
        byte[] expected = reference.toByteArray();
        Encoder collected = FORMAT.encoder();
        rows.forEach(row -> row.write(collected));
        StateComponent.Snapshot streamed = FORMAT.snapshot(out -> rows.forEach(row -> row.write(out)));
        SnapshotFormat.Reader check = in -> {
            rows.forEach(row -> row.assertIsNext(in));
            assertThat(in.hasMore()).isFalse();
        };

        assertThat(collected.toBytes()).isEqualTo(expected);
        assertThat(streamed.encode()).isEqualTo(expected);
        FORMAT.read(expected, check);
        FORMAT.read(new ByteArrayInputStream(expected), check);
    }

    @Test
    void numbersAreZigzagVarints() {
        List<Long> values = List.of(0L, -1L, 64L, Long.MIN_VALUE);
        String hex = "00" + "01" + "8001" + "ffffffffffffffffff01";
        Encoder out = new Encoder();
        values.forEach(out::number);
        Decoder in = decoder(hex);

        assertThat(HexFormat.of().formatHex(out.toBytes())).isEqualTo(hex);
        assertThat(List.of(in.number(), in.number(), in.number(), in.number())).isEqualTo(values);
    }

    @Test
    void restOfAStreamStartsAfterTheLastField() {
        byte[] bytes = new byte[100_000];
        new Random(1).nextBytes(bytes);
        Decoder in = new Decoder(new ByteArrayInputStream(bytes));

        assertThat(in.int8()).isEqualTo(bytes[0]);
        assertThat(in.rest()).isEqualTo(ByteBuffer.wrap(bytes, 1, bytes.length - 1));
    }

    @Test
    void lengthBeyondTheInputFailsWithoutAllocatingIt() {
        Decoder stream = new Decoder(new ByteArrayInputStream(new byte[3]));

        assertThatThrownBy(() -> decoder("00").raw(Integer.MAX_VALUE)).isInstanceOf(BufferUnderflowException.class);
        assertThatThrownBy(() -> stream.raw(Integer.MAX_VALUE)).isInstanceOf(BufferUnderflowException.class);
    }

    @Test
    void fieldThatExceedsItsLengthIsNotWritten() {
        assertThatThrownBy(() -> new Encoder().shortBytes(new byte[0x10000]))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0000000000", "0300000000", "ff00000000", "01000000"})
    void snapshotOfAnUnknownVersionOrWithoutItsFieldsIsRejected(String hex) {
        assertThatThrownBy(() -> FORMAT.read(HexFormat.of().parseHex(hex), Decoder::int32))
                .isInstanceOf(IOException.class)
                .hasMessage("the snapshot of notes has an unknown format; upgrade this broker");
    }

    @Test
    void failureOfTheDiskKeepsItsException() {
        IOException full = new IOException("no space left");
        OutputStream disk = new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                throw full;
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                throw full;
            }
        };

        assertThatThrownBy(() -> FORMAT.snapshot(out -> out.int8(1)).writeTo(disk))
                .isSameAs(full);
    }
}
