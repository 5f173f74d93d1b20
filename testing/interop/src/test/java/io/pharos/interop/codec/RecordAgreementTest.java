package io.pharos.interop.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.RecordFormat;
import io.pharos.store.Found;
import io.pharos.store.MessageStore;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import io.pharos.store.TagFilter;
import io.pharos.testkit.ManualClock;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Records of the log in both formats: Apache RocketMQ's consumers read ours. */
class RecordAgreementTest {
    private static final Host HOST = Host.parse("10.0.0.1:10911");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"1, false", "127, false", "128, true", "255, true"})
    void apacheReadsARecordWhateverTheLengthOfItsTopic(int length, boolean isLong) throws Exception {
        String topic = "t".repeat(length);
        StoreSettings settings = StoreSettings.in(directory, HOST).withSizes(1 << 20, 100);
        try (MessageStore store = MessageStore.open(
                settings, ReadLimits.DEFAULT, 1 << 30, new ManualClock(), (name, queue, next) -> {})) {
            for (String body : new String[] {"first", "second"}) {
                ByteBuffer bytes = ByteBuffer.wrap(body.getBytes(StandardCharsets.UTF_8));
                String properties = MessageProperties.format(Map.of("KEYS", "k", "TAGS", "größe"));
                store.append(new Message(topic, 3, 7, 0, 5, HOST, 2, 0, properties, bytes), true)
                        .join();
            }
            Found found = store.read(topic, 3, 1, 32, 1 << 20, TagFilter.ALL);
            ByteBuffer record = found.buffers().get(0);
            assertThat(record.getInt(RecordFormat.MAGIC_AT)).isEqualTo(isLong ? RecordFormat.V2 : RecordFormat.V1);

            MessageExt theirs = MessageDecoder.decode(record.duplicate(), true, false, false, false, true);

            assertThat(theirs.getTopic()).isEqualTo(topic);
            assertThat(theirs.getBody()).asString(StandardCharsets.UTF_8).isEqualTo("second");
            assertThat(theirs.getTags()).isEqualTo("größe");
            assertThat(theirs.getKeys()).isEqualTo("k");
            assertThat(theirs.getQueueId()).isEqualTo(3);
            assertThat(theirs.getQueueOffset()).isEqualTo(1);
            assertThat(theirs.getReconsumeTimes()).isEqualTo(2);
            assertThat(theirs.getStoreSize()).isEqualTo(record.remaining());
            found.release();
        }
    }
}
