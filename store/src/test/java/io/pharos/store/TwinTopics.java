package io.pharos.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.protocol.internal.message.BatchMembers;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.BatchBody;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.queue.RecordFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** Sends the same random messages to an ordinary topic and to a batch topic, and compares what readers get. */
final class TwinTopics {
    static final String PLAIN = "plain";
    static final String BATCH = "batch";

    private static final String ADDED = MessageProperties.format(Map.of(MessageProperties.REGION, "eu"));
    private static final List<String> TAGS = List.of("", "red", "green", "blue");

    private final Random random;
    private final List<String> ids = new ArrayList<>();

    TwinTopics(long seed) {
        random = new Random(seed);
    }

    static MessageStore open(StoreSettings settings, Clock clock) throws IOException {
        MessageStore store = StoreRig.open(settings, clock);
        store.batchBy(BATCH::equals, 1 << 20);
        return store;
    }

    /** Selects by a property, as an SQL92 filter does. */
    private record EvenKeys() implements TagFilter, RecordFilter {
        @Override
        public boolean matches(long tagsCode) {
            return true;
        }

        @Override
        public boolean accepts(MessageRecord record) {
            return record.properties().matches("(?s).*key[024].*");
        }

        @Override
        public boolean isOutOfTime() {
            return false;
        }
    }

    /** Sends one batch of up to 60 messages to each topic. Returns the result of the batch topic. */
    Appended send(MessageStore store) {
        int count = random.nextInt(4) == 0 ? 1 : 1 + random.nextInt(60);
        int commonTag = random.nextInt(2 * TAGS.size());
        boolean isCompressible = random.nextInt(5) > 0;
        List<BatchBody.Part> parts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            parts.add(
                    part(TAGS.get(commonTag < TAGS.size() ? commonTag : random.nextInt(TAGS.size())), isCompressible));
        }
        boolean isDecoded = random.nextInt(3) == 0;
        Appended plain = append(store, PLAIN, parts, isDecoded);
        Appended batch = append(store, BATCH, parts, isDecoded);
        assertThat(List.of(batch.count(), batch.queueOffset(), batch.unpackedBytes()))
                .isEqualTo(List.of(plain.count(), plain.queueOffset(), plain.bytes()));
        return batch;
    }

    private BatchBody.Part part(String tag, boolean isCompressible) {
        byte[] body = new byte[1 + random.nextInt(300)];
        if (!isCompressible) {
            random.nextBytes(body);
        }
        String id = switch (random.nextInt(30)) {
            case 0 -> "short" + ids.size();
            case 1 -> "订单-with-a-long-name-" + ids.size();
            default ->
                "0A00000700000000" + HexFormat.of().toHexDigits(ids.size() / 40)
                        + HexFormat.of().toHexDigits((short) ids.size());
        };
        ids.add(id);
        StringBuilder properties = new StringBuilder();
        MessageProperties.append(properties, MessageProperties.UNIQUE_KEY, id);
        if (!tag.isEmpty()) {
            MessageProperties.append(properties, MessageProperties.TAGS, tag);
        }
        if (random.nextBoolean()) {
            MessageProperties.append(properties, MessageProperties.KEYS, "key" + random.nextInt(5) + " o" + ids.size());
        }
        properties.setLength(properties.length() - random.nextInt(2));
        return new BatchBody.Part(random.nextInt(), properties.toString(), ByteBuffer.wrap(body));
    }

    static Appended append(MessageStore store, String topic, List<BatchBody.Part> parts, boolean isDecoded) {
        CompletableFuture<Appended> plain =
                isDecoded ? null : store.appendIfPlain(message(topic, 0, ADDED, encode(parts)), List.of(), true);
        if (plain != null) {
            return plain.join();
        }
        List<Message> messages = parts.stream()
                .map(part ->
                        message(topic, part.flag(), MessageProperties.open(part.properties(), 0) + ADDED, part.body()))
                .toList();
        return store.appendBatch(messages, true).join();
    }

    private static Message message(String topic, int flag, String properties, ByteBuffer body) {
        return new Message(topic, 0, flag, 0, 1_000, StoreRig.PRODUCER, 0, 0, properties, body);
    }

    static ByteBuffer encode(List<BatchBody.Part> parts) {
        ByteBuffer batch = ByteBuffer.allocate(parts.stream()
                .mapToInt(part ->
                        22 + part.body().remaining() + 3 * part.properties().length())
                .sum());
        for (BatchBody.Part part : parts) {
            byte[] properties = part.properties().getBytes(UTF_8);
            batch.putInt(22 + part.body().remaining() + properties.length)
                    .putLong(0)
                    .putInt(part.flag());
            batch.putInt(part.body().remaining()).put(part.body().duplicate());
            batch.putShort((short) properties.length).put(properties);
        }
        return batch.flip();
    }

    /** Compares reads, lookups and searches from an offset on. */
    void compare(MessageStore store, long from) throws IOException {
        long max = store.maxOffset(PLAIN, 0);
        assertThat(store.maxOffset(BATCH, 0)).isEqualTo(max);
        List<MessageRecord> all = read(store, BATCH, from, 32, TagFilter.ALL);
        assertThat(describe(all))
                .hasSize((int) (max - from))
                .isEqualTo(describe(read(store, PLAIN, from, 32, TagFilter.ALL)));
        List<TagFilter> filters =
                List.of(TagFilter.ALL, code -> code == "red".hashCode(), code -> code == 0, new EvenKeys());
        for (TagFilter filter : filters) {
            for (int count : List.of(1 + random.nextInt(9), MessageStore.NO_COUNT_LIMIT, MessageStore.WHOLE_BATCHES)) {
                long start = from + random.nextLong(max - from);
                assertThat(describe(read(store, BATCH, start, count, filter)))
                        .isEqualTo(describe(read(store, PLAIN, start, count, filter)));
            }
        }
        for (int i = 0; i < 30; i++) {
            compareLookups(store, all.get(random.nextInt(all.size())));
        }
    }

    private void compareLookups(MessageStore store, MessageRecord message) throws IOException {
        assertThat(store.recordAt(message.physicalOffset()).orElseThrow().bytes())
                .isEqualTo(message.bytes());
        assertThat(store.storeTime(BATCH, 0, message.queueOffset())).isEqualTo(message.storeMillis());
        for (boolean lower : List.of(true, false)) {
            assertThat(store.offsetByTime(BATCH, 0, message.storeMillis(), lower))
                    .isEqualTo(store.offsetByTime(PLAIN, 0, message.storeMillis(), lower));
        }
        String id = ids.get((int) message.queueOffset());
        assertThat(describe(store.find(KeyQuery.of(BATCH, id, 5)).messages())).isEqualTo(describe(List.of(message)));
        boolean isTag = random.nextBoolean();
        String key = isTag ? "blue" : random.nextBoolean() ? "key1" : "o" + (message.queueOffset() + 1);
        int max = 1 + random.nextInt(20);
        assertThat(describe(store.find(new KeyQuery(BATCH, key, isTag, max, 0, Long.MAX_VALUE))
                        .messages()))
                .isEqualTo(describe(store.find(new KeyQuery(PLAIN, key, isTag, max, 0, Long.MAX_VALUE))
                        .messages()));
    }

    /** Reads to the end in steps of random size, and checks each step's limits. */
    private List<MessageRecord> read(MessageStore store, String topic, long from, int count, TagFilter filter)
            throws IOException {
        List<MessageRecord> all = new ArrayList<>();
        for (long at = from; at < store.maxOffset(topic, 0); ) {
            int maxBytes = 1 << random.nextInt(8, 20);
            Found found = store.read(topic, 0, at, count, maxBytes, filter);
            List<MessageRecord> step = new ArrayList<>();
            for (MessageRecord record : StoreRig.records(found)) {
                assertThat(!InnerBatch.isBatch(record.sysFlag()) || count == MessageStore.WHOLE_BATCHES)
                        .isTrue();
                step.addAll(unpack(record.copy()));
            }
            assertThat(found.next()).isGreaterThan(at);
            assertThat(found.messages())
                    .isEqualTo(step.size())
                    .isLessThanOrEqualTo(count > 0 ? count : Integer.MAX_VALUE);
            int bytes = step.stream().mapToInt(MessageRecord::size).sum();
            assertThat(found.bytes())
                    .isBetween(count == MessageStore.WHOLE_BATCHES ? bytes - step.size() : bytes, bytes);
            assertThat(found.bytes() <= maxBytes || step.size() == 1).isTrue();
            all.addAll(step);
            at = found.next();
            found.release();
        }
        return all;
    }

    private static List<MessageRecord> unpack(MessageRecord record) throws IOException {
        if (!InnerBatch.isBatch(record.sysFlag())) {
            return List.of(record);
        }
        BatchMembers members = BatchMembers.of(record);
        List<MessageRecord> all = new ArrayList<>();
        for (int i = 0; i < members.count(); i++) {
            all.add(members.record(i));
        }
        return all;
    }

    /** Everything but the topic, the log offset and the flag of a batch topic. */
    static List<List<Object>> describe(List<MessageRecord> records) {
        return records.stream()
                .map(record -> List.<Object>of(
                        record.queueOffset(),
                        record.flag(),
                        record.sysFlag() & ~SysFlag.INNER_BATCH,
                        record.bornMillis(),
                        record.bornHost(),
                        record.storeMillis(),
                        record.storeHost(),
                        record.properties(),
                        record.body(),
                        record.bodyIsIntact()))
                .toList();
    }
}
