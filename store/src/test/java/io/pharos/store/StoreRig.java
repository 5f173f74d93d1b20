package io.pharos.store;

import io.pharos.base.Clock;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Creates stores with small files, and messages from their text. */
final class StoreRig {
    static final Host BROKER = Host.parse("127.0.0.1:10911");
    static final Host PRODUCER = Host.parse("10.0.0.7:4711");
    static final int SEGMENT = 64 * 1024;
    static final int ENTRIES = 50;

    private StoreRig() {}

    static StoreSettings settings(Path directory) {
        return StoreSettings.in(directory, BROKER)
                .withSizes(SEGMENT, ENTRIES)
                .withKeyIndex(new KeyIndexSettings(true, 50, 300));
    }

    static MessageStore open(StoreSettings settings) throws IOException {
        return open(settings, Clock.system());
    }

    static MessageStore open(StoreSettings settings, Clock clock) throws IOException {
        return MessageStore.open(settings, ReadLimits.DEFAULT, 1L << 30, clock, (topic, queue, next) -> {});
    }

    /** Copies a directory, which gives the state that a process killed now would leave. */
    static void copy(Path from, Path to) throws IOException {
        Files.copy(from, to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(file.getFileName());
                if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
                    copy(file, target);
                } else {
                    copyFile(file, target);
                }
            }
        }
    }

    /** A running store may rename a temporary file meanwhile. */
    private static void copyFile(Path from, Path to) throws IOException {
        try {
            Files.copy(from, to);
        } catch (NoSuchFileException renamed) {
            if (!from.toString().endsWith(".tmp")) {
                throw renamed;
            }
        }
    }

    static Message message(String topic, int queue, String body) {
        return message(topic, queue, body, "tag");
    }

    static Message message(String topic, int queue, String body, String tag) {
        StringBuilder properties = new StringBuilder();
        MessageProperties.append(properties, MessageProperties.TAGS, tag);
        return new Message(
                topic,
                queue,
                7,
                0,
                1_000,
                PRODUCER,
                0,
                0,
                properties.toString(),
                ByteBuffer.wrap(body.getBytes(StandardCharsets.UTF_8)));
    }

    /** The bodies of all messages of a queue, in order. */
    static List<String> bodies(MessageStore store, String topic, int queue) throws IOException {
        return all(store, topic, queue).stream().map(StoreRig::body).toList();
    }

    /** Copies of all messages of a queue, in order. */
    static List<MessageRecord> all(MessageStore store, String topic, int queue) throws IOException {
        List<MessageRecord> all = new ArrayList<>();
        long at = store.minOffset(topic, queue);
        long max = store.maxOffset(topic, queue);
        while (at < max) {
            Found found = store.read(topic, queue, at, 32, 1 << 20, TagFilter.ALL);
            records(found).forEach(record -> all.add(record.copy()));
            at = found.next();
            found.release();
        }
        return all;
    }

    static List<MessageRecord> records(Found found) {
        List<MessageRecord> records = new ArrayList<>();
        for (ByteBuffer buffer : found.buffers()) {
            int at = 0;
            while (at < buffer.limit()) {
                MessageRecord record = MessageRecord.at(buffer, at, buffer.limit());
                if (record == null) {
                    throw new AssertionError("no record at " + at);
                }
                records.add(record);
                at += record.size();
            }
        }
        return records;
    }

    static String body(MessageRecord record) {
        byte[] bytes = new byte[record.body().remaining()];
        record.body().get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
