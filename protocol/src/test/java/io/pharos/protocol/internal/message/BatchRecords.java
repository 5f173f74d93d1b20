package io.pharos.protocol.internal.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.message.BatchBody;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.RecordFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Checks of the batch parsers against each other. */
final class BatchRecords {
    private BatchRecords() {}

    /** A record at queue offset 7 and log offset 1,000. */
    static MessageRecord record(int sysFlag, ByteBuffer body, String properties) {
        byte[] text = properties.getBytes(UTF_8);
        int size = RecordFormat.size(16, body.remaining(), 1, text.length);
        ByteBuffer bytes = ByteBuffer.allocate(size).putInt(size).putInt(RecordFormat.V1);
        bytes.position(RecordFormat.QUEUE_OFFSET_AT).putLong(7).putLong(1_000).putInt(InnerBatch.FLAGS | sysFlag);
        bytes.position(84).putInt(body.remaining()).put(body.duplicate());
        bytes.put((byte) 1).put((byte) 'T').putShort((short) text.length).put(text);
        return MessageRecord.at(bytes, 0, size);
    }

    /** What the broker accepts can be unpacked, and what can be unpacked gives intact records. */
    static void assertParsersAgree(ByteBuffer batch) {
        List<BatchBody.Part> accepted;
        try {
            accepted = BatchBody.parts(batch);
        } catch (IllegalArgumentException refused) {
            accepted = List.of();
        }
        BatchMembers members;
        try {
            members = BatchMembers.of(record(0, batch, "CLUSTER\u0001c\u0002"));
        } catch (IOException refused) {
            assertThat(accepted).isEmpty();
            return;
        }
        for (int i = 0; i < members.count(); i++) {
            MessageRecord member = members.record(i);
            assertThat(List.of(
                            member.bodyIsIntact(),
                            member.queueOffset(),
                            member.physicalOffset(),
                            member.topic(),
                            member.sysFlag()))
                    .isEqualTo(List.of(true, 7L + i, 1_000L + i, "T", 0));
            assertThat(member.properties()).isEqualTo(members.properties(i));
            assertThat(ByteBuffer.wrap(members.copyOfBody(i))).isEqualTo(member.body());
            assertThat(members.maxRecordBytes(i)).isGreaterThanOrEqualTo(member.size());
            if (!accepted.isEmpty()) {
                assertThat(accepted).hasSize(members.count());
                assertThat(member.flag()).isEqualTo(accepted.get(i).flag());
                assertThat(member.body()).isEqualTo(accepted.get(i).body());
                assertThat(member.properties()).startsWith(accepted.get(i).properties());
            }
        }
    }

    /** A frame that the broker accepts must be readable by the library's stream, which Apache RocketMQ uses. */
    static void assertInflatersAgree(ByteBuffer frame, int size) {
        ByteBuffer quick = ByteBuffer.allocate(size);
        if (Lz4Frames.tryInflate(frame, quick)) {
            try {
                assertThat(BodyCodec.inflate(BodyCodec.LZ4, frame, -1, size)).isEqualTo(quick);
            } catch (IOException refused) {
                throw new AssertionError("only the stream refuses this frame", refused);
            }
        }
    }
}
