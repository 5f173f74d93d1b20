package io.pharos.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.protocol.message.BatchBody;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.store.batch.PlainBatch;
import io.pharos.store.index.BatchKeys;
import io.pharos.store.index.RecordKeys;
import io.pharos.store.log.PendingRecords;
import io.pharos.store.log.RecordEncoder;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A batch that is copied as it was sent must leave what storing its messages one by one leaves. */
@Tag(Tags.SCALED)
class PlainBatchTest {
    private static final List<String> NAMES =
            List.of("UNIQ_KEY", "KEYS", "TAGS", "KEY", "TAGS2", "UNIQ_KEZ", "WAIT", "", "a name of many words");
    private static final List<Host> HOSTS = List.of(StoreRig.PRODUCER, Host.parse("[fe80::1]:7"));

    @TempDir
    private Path directory;

    @Property(tries = 300)
    void recordsAndHashesAreThoseOfSingleMessages(@ForAll long seed) {
        Random random = new Random(seed);
        Message batch = randomBatch(random);
        Host storeHost = HOSTS.get(random.nextInt(2));

        assertSameAsSingleMessages(PlainBatch.of(batch, storeHost, List.of("DELAY")), batch, storeHost);
    }

    @Property(tries = 3_000)
    void corruptBatchIsDeclinedOrStoredTheSameWay(@ForAll long seed) {
        Random random = new Random(seed);
        Message batch = randomBatch(random);
        ByteBuffer bytes = batch.body();
        for (int i = random.nextInt(2); i < 2; i++) {
            bytes.put(bytes.position() + random.nextInt(bytes.remaining()), (byte)
                    (random.nextBoolean() ? random.nextInt(4) : random.nextInt()));
        }
        bytes.limit(bytes.limit() - (random.nextInt(10) == 0 ? random.nextInt(bytes.remaining()) : 0));

        PlainBatch plain = PlainBatch.of(batch, StoreRig.BROKER, List.of());
        if (plain != null) {
            assertSameAsSingleMessages(plain, batch, StoreRig.BROKER);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELAY\u00011",
                "a\u0001b\u0002TIMER_DELAY_MS\u00011\u0002",
                "TAGS\u0001订单\u0002",
                "KEYS\u0001a\u0000b",
                "TAGS\u0001\u0002",
                "TAGS",
                "TAGS\u0001a\u0001b"
            })
    void unusualPropertiesOfAnyMessageAreDeclined(String properties) {
        Message batch = batch("T", List.of("TAGS\u0001a", properties), new Random(1));

        assertThat(PlainBatch.of(batch, StoreRig.BROKER, List.of("DELAY", "TIMER_")))
                .isNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void indexFilesAreThoseOfAScanOfTheLog(long seed) throws IOException {
        KeyIndexSettings index = new KeyIndexSettings(true, 11, 150);
        IndexRig plain = new IndexRig(directory.resolve("plain"), index);
        IndexRig single = new IndexRig(directory.resolve("single"), index);
        Random random = new Random(seed);
        for (int i = 0; i < 150; i++) {
            Message batch = randomBatch(random);
            plain.append(
                    random.nextInt(4) == 0
                            ? singles(batch, StoreRig.BROKER)
                            : PlainBatch.of(batch, StoreRig.BROKER, List.of()));
            single.append(singles(batch, StoreRig.BROKER));
            if (random.nextInt(5) == 0) {
                plain.index().work();
            }
            Duration pause = Duration.ofMillis(random.nextInt(900));
            Stream.of(plain, single).forEach(rig -> rig.clock.advance(pause));
        }
        plain.restart(files -> {});
        single.restart(files -> {});

        assertThat(plain.files()).hasSizeGreaterThan(2);
        for (String part : List.of("index", "commitlog", "consumequeue")) {
            assertThat(contents(directory.resolve("plain").resolve(part)))
                    .as(part)
                    .isNotEmpty()
                    .isEqualTo(contents(directory.resolve("single").resolve(part)));
        }
    }

    @Test
    void indexThatFailsInsideABatchCompletesItLater() throws IOException {
        FaultyDisk disk = new FaultyDisk(directory);
        IndexRig rig = new IndexRig(disk.root(), new KeyIndexSettings(true, 1_000, 10_000));
        List<Long> offsets = new ArrayList<>();
        for (int first = 0; first < 6_000; first += 100) {
            List<String> properties = IntStream.range(first, first + 100)
                    .mapToObj(i -> "KEYS\u0001k" + i)
                    .toList();
            offsets.add(rig.append(PlainBatch.of(batch("T", properties, new Random(1)), StoreRig.BROKER, List.of())));
            if (first == 0) {
                rig.work();
            }
        }
        disk.setFull(true);
        rig.work();
        assertThat(rig.index().last().end()).isStrictlyBetween(offsets.get(20), offsets.get(21));
        disk.setFull(false);
        rig.work();
        rig.checkpoint();
        rig.crash(files -> {});

        assertThat(IntStream.range(0, 6_000))
                .allMatch(i -> rig.find(new KeyQuery("T", "k" + i, false, 9, 0, Long.MAX_VALUE))
                                .size()
                        == 1);
    }

    @Test
    void keysOfATruncatedBatchDoNotStandForItsSuccessor() throws IOException {
        try (MessageStore store = MessageStore.openUnconfirmed(
                StoreRig.settings(directory),
                RetentionSettings.DEFAULT,
                ReadLimits.DEFAULT,
                1L << 30,
                Clock.system(),
                (topic, queue, next) -> {})) {
            store.log().fence(null);
            appendWithKey(store, "first");
            store.log().replicatedTo(store.logEnd());
            assertThat(countOf(store, "first")).isEqualTo(2);
            long end = store.logEnd();
            appendWithKey(store, "lost");
            store.log().fence("slave");
            store.log().truncate(end);
            store.log().fence(null);
            appendWithKey(store, "kept");
            store.log().replicatedTo(store.logEnd());

            assertThat(countOf(store, "kept")).isEqualTo(2);
            assertThat(countOf(store, "lost")).isZero();
        }
    }

    @Test
    void nameIsSpecialExactlyIfItStartsWithASpecialPrefix() {
        List<String> names = List.of("_", "__", "__L", "__S", "__LITE", "__LITE_TOPIC", "__SHARDINGKEY", "DELAY");
        for (String prefix : names) {
            for (String name : names) {
                Message batch = batch("T", List.of(name + "\u0001v"), new Random(1));

                assertThat(PlainBatch.of(batch, StoreRig.PRODUCER, List.of("TIMER_", prefix)) == null)
                        .as("%s with the prefix %s", name, prefix)
                        .isEqualTo(name.startsWith(prefix));
            }
        }
    }

    private static void appendWithKey(MessageStore store, String key) {
        Message batch = batch("T", List.of("KEYS\u0001" + key, "KEYS\u0001" + key), new Random(1));
        assertThat(store.appendIfPlain(batch, List.of(), false)).isNotNull();
    }

    private static int countOf(MessageStore store, String key) {
        return store.find(new KeyQuery("T", key, false, 100, 0, Long.MAX_VALUE))
                .messages()
                .size();
    }

    private static void assertSameAsSingleMessages(PlainBatch plain, Message batch, Host storeHost) {
        PendingRecords single = singles(batch, storeHost);
        ByteBuffer expected = written(single);
        assertThat(written(plain)).isEqualTo(expected);
        BatchKeys hashes = plain.keysAt(0, 0);
        RecordKeys keys = new RecordKeys();
        List<MessageRecord> records = Records.of(expected);
        for (int i = 0; i < records.size(); i++) {
            assertThat(plain.queueCode(i, 9)).isEqualTo(single.queueCode(i, 9));
            keys.read(records.get(i));
            assertThat(Arrays.copyOfRange(hashes.hashes(), i == 0 ? 0 : hashes.hashEnds()[i - 1], hashes.hashEnds()[i]))
                    .isEqualTo(IntStream.range(0, keys.count()).map(keys::hash).toArray());
        }
    }

    private static ByteBuffer written(PendingRecords records) {
        ByteBuffer bytes = ByteBuffer.allocateDirect(
                3 + IntStream.range(0, records.count()).map(records::size).sum());
        records.write(bytes, 3, 40, 1L << 33, 9);
        return bytes.position(3);
    }

    private static PendingRecords singles(Message batch, Host storeHost) {
        List<RecordEncoder> encoders = new ArrayList<>();
        for (BatchBody.Part part : BatchBody.parts(batch.body())) {
            Message message = new Message(
                    batch.topic(),
                    batch.queueId(),
                    part.flag(),
                    batch.sysFlag(),
                    batch.bornMillis(),
                    batch.bornHost(),
                    batch.reconsumeTimes(),
                    0,
                    MessageProperties.open(part.properties(), 0) + batch.properties(),
                    part.body());
            RecordEncoder encoder = RecordEncoder.of(message, storeHost, DelayLevels.DEFAULT);
            assertThat(encoder.problem(StoreRig.SEGMENT)).isNull();
            encoders.add(encoder);
        }
        return PendingRecords.of(encoders);
    }

    private static Message randomBatch(Random random) {
        List<String> properties = Stream.generate(() -> randomProperties(random))
                .limit(1 + random.nextInt(6))
                .toList();
        return batch("T".repeat(random.nextInt(10) == 0 ? 140 : 1 + random.nextInt(2)), properties, random);
    }

    private static String randomProperties(Random random) {
        String pairs = Stream.generate(() -> NAMES.get(random.nextInt(NAMES.size())) + '\u0001' + randomValue(random))
                .limit(random.nextInt(5))
                .collect(Collectors.joining("\u0002"));
        return pairs.isEmpty() || random.nextInt(4) == 0 ? pairs : pairs + '\u0002';
    }

    private static String randomValue(Random random) {
        return random.ints(1 + random.nextInt(random.nextInt(20) == 0 ? 600 : 40), 3, 140)
                .mapToObj(code -> code > 127 ? " " : Character.toString(code))
                .collect(Collectors.joining());
    }

    /** The body does not start at its buffer's start, as in a request. */
    private static Message batch(String topic, List<String> properties, Random random) {
        ByteBuffer bytes = ByteBuffer.allocate(20_000).position(5);
        for (String text : properties) {
            byte[] pairs = ("UNIQ_KEY\u0001" + random.nextInt() + '\u0002' + text).getBytes(UTF_8);
            byte[] body = new byte[1 + random.nextInt(60)];
            random.nextBytes(body);
            bytes.putInt(22 + body.length + pairs.length).putLong(0).putInt(random.nextInt());
            bytes.putInt(body.length).put(body).putShort((short) pairs.length).put(pairs);
        }
        return new Message(
                topic,
                random.nextInt(2),
                0,
                random.nextInt(2) * 2,
                random.nextLong(),
                HOSTS.get(random.nextInt(2)),
                random.nextInt(3),
                0,
                random.nextInt(4) == 0 ? "" : "CLUSTER\u0001订单\u0002",
                bytes.flip().position(5));
    }

    private static List<ByteBuffer> contents(Path directory) throws IOException {
        List<ByteBuffer> contents = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                contents.add(ByteBuffer.wrap(Files.readAllBytes(file)));
            }
        }
        return contents;
    }
}
