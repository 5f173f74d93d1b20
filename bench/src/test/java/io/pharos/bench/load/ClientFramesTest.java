package io.pharos.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.base.Clock;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.FrameCodec;
import io.pharos.protocol.frame.MalformedFrame;
import io.pharos.protocol.message.BatchBody;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.store.Found;
import io.pharos.store.MessageStore;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import io.pharos.store.TagFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Decodes the generator's requests with the broker's decoders, and tests its record parser against a real store. */
class ClientFramesTest {
    private static final int OPAQUE = 123_456_789;

    @Test
    void aMessageIsWholeAndItsKeyHasTheNumberOfTheRequest() throws Exception {
        SendMessage message = SendMessage.SHORT.decode(sent(new Sends("orders", 8, 1)));

        assertThat(message.topic()).isEqualTo("orders");
        assertThat(message.queueId()).isEqualTo(OPAQUE % 8);
        assertThat(message.body().remaining()).isEqualTo(ClientFrames.BODY_BYTES);
        assertThat(keyOf(message.properties())).hasSize(32).endsWith("123456789");
        assertThat(MessageProperties.get(message.properties(), MessageProperties.TAGS))
                .isEqualTo("TagA");
    }

    @Test
    void eachMessageOfABatchHasAKeyOfItsOwn() throws Exception {
        SendMessage batch = SendMessage.BATCH.decode(sent(new Sends("orders", 8, 16)));

        List<BatchBody.Part> parts = BatchBody.parts(batch.body());

        assertThat(parts)
                .hasSize(16)
                .allSatisfy(part -> assertThat(part.body().remaining()).isEqualTo(ClientFrames.BODY_BYTES));
        assertThat(parts.stream().map(part -> keyOf(part.properties())))
                .doesNotHaveDuplicates()
                .allMatch(key -> key.length() == 32 && key.endsWith("123456789"));
    }

    @Test
    void longPollReadsFromTheOffsetThatItCommits() throws Exception {
        Frame frame = ClientFrames.longPoll("readers", "orders", 3);
        ClientFrames.putOffset(frame, 4711);

        PullMessage pull = PullMessage.SPEC.decode(decoded(frame));

        assertThat(pull.queueOffset()).isEqualTo(4711);
        assertThat(pull.commitOffset()).isEqualTo(4711);
        assertThat(pull.has(PullMessage.SUSPEND)).isTrue();
        assertThat(pull.has(PullMessage.SUBSCRIPTION)).isFalse();
    }

    @Test
    void aHeartbeatNamesTheGroupAndItsTopics() throws Exception {
        Command heartbeat = decoded(ClientFrames.heartbeat("127.0.0.1@1", "readers", "orders"));

        HeartBeatBody beat =
                HeartBeatBody.decode(HeartBeat.SPEC.decode(heartbeat).body());

        assertThat(beat.clientId()).isEqualTo("127.0.0.1@1");
        assertThat(beat.consumerGroups())
                .hasEntrySatisfying(
                        "readers",
                        readers -> assertThat(readers.subscriptions()).containsOnlyKeys("orders", "%RETRY%readers"));
    }

    @Test
    void recordsAreCountedAndAGapIsAnError(@TempDir Path directory) throws Exception {
        byte[] records = stored(directory, 5);
        List<Long> firstBytes = new ArrayList<>();

        int count = PulledRecords.walk(records, 0, records.length, 0, (body, at) -> firstBytes.add(body.getLong(at)));

        assertThat(count).isEqualTo(5);
        assertThat(firstBytes).containsExactly(0L, 1L, 2L, 3L, 4L);
        assertThatThrownBy(() -> PulledRecords.walk(records, 0, records.length, 1, (body, at) -> {}))
                .hasMessageContaining("at offset 1");
    }

    private static Command sent(Sends sends) throws MalformedFrame {
        return decoded(sends.frame(OPAQUE));
    }

    private static Command decoded(Frame frame) throws MalformedFrame {
        byte[] bytes = frame.bytes();
        return FrameCodec.decode(ByteBuffer.wrap(bytes, 4, bytes.length - 4).slice());
    }

    private static String keyOf(String properties) {
        return String.valueOf(MessageProperties.get(properties, MessageProperties.UNIQUE_KEY));
    }

    /** Returns records as a store reads them. Each body starts with its number. */
    private static byte[] stored(Path directory, int count) throws IOException {
        Host host = Host.parse("127.0.0.1:1");
        StoreSettings settings = StoreSettings.in(directory, host).withSizes(64 * 1024, 100);
        try (MessageStore store =
                MessageStore.open(settings, ReadLimits.DEFAULT, 1 << 20, Clock.system(), (topic, queue, next) -> {})) {
            for (long i = 0; i < count; i++) {
                ByteBuffer body = ByteBuffer.allocate(ClientFrames.BODY_BYTES).putLong(0, i);
                store.append(new Message("orders", 0, 0, 0, 0, host, 0, 0, "", body), true)
                        .join();
            }
            Found found = store.read("orders", 0, 0, count, 1 << 20, TagFilter.ALL);
            byte[] records = new byte[found.bytes()];
            found.buffers().get(0).get(records);
            found.release();
            return records;
        }
    }
}
