package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.index.RecordKeys;
import io.pharos.store.log.RecordEncoder;
import io.pharos.suite.internal.Tags;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tags.SCALED)
class RecordKeysTest {
    private final RecordKeys keys = new RecordKeys();

    /** A simple reference implementation with strings. */
    private static List<Integer> expected(String topic, Map<String, String> properties) {
        List<String> texts = new ArrayList<>();
        String unique = properties.getOrDefault(MessageProperties.UNIQUE_KEY, "");
        if (!unique.isEmpty()) {
            texts.add(topic + "#" + unique);
        }
        for (String key : properties.getOrDefault(MessageProperties.KEYS, "").split(" ", -1)) {
            if (!key.isEmpty()) {
                texts.add(topic + "#" + key);
            }
        }
        String tags = properties.getOrDefault(MessageProperties.TAGS, "");
        if (!tags.isEmpty()) {
            texts.add(topic + "#T#" + tags);
        }
        return texts.stream()
                .map(String::hashCode)
                .map(hash -> Math.max(0, hash < 0 ? -hash : hash))
                .toList();
    }

    private List<Integer> read(String topic, int sysFlag, String properties) {
        Host host = Host.parse("10.0.0.1:1");
        Message message = new Message(topic, 0, 0, sysFlag, 0, host, 0, 0, properties, ByteBuffer.allocate(5));
        RecordEncoder encoder = RecordEncoder.of(message, host, DelayLevels.DEFAULT);
        ByteBuffer bytes = ByteBuffer.allocate(encoder.size() + 7);
        encoder.write(bytes, 7, 0, 0, 0);
        MessageRecord record = MessageRecord.at(bytes, 7, bytes.capacity());
        keys.read(Objects.requireNonNull(record));
        return IntStream.range(0, keys.count()).mapToObj(keys::hash).toList();
    }

    @Property
    void hashesAreThoseOfTheTexts(
            @ForAll("texts") String topic,
            @ForAll("texts") String unique,
            @ForAll("texts") String words,
            @ForAll("texts") String tags) {
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("KEYSX", "another");
        properties.put(MessageProperties.TAGS, tags);
        properties.put(MessageProperties.UNIQUE_KEY, unique);
        properties.put("X", "KEYS");
        properties.put(MessageProperties.KEYS, words);
        String name = "t" + topic;
        assertThat(read(name, 0, MessageProperties.format(properties))).isEqualTo(expected(name, properties));
    }

    @Provide
    Arbitrary<String> texts() {
        return Arbitraries.strings()
                .withChars("abcXYZ09-_  #äß漢")
                .withChars('\uD83D')
                .ofMaxLength(40)
                .map(RecordKeysTest::valid);
    }

    /** Half a surrogate pair cannot be encoded in UTF-8. */
    private static String valid(String text) {
        return text.replace("\uD83D", "\uD83D\uDE00");
    }

    @Test
    void theSmallestHashHasNoOppositeAndCountsAsZero() {
        String topic = "T";
        String key = textWithHash(Integer.MIN_VALUE, topic + "#");
        assertThat((topic + "#" + key).hashCode()).isEqualTo(Integer.MIN_VALUE);
        assertThat(RecordKeys.ofKey(topic, key)).isZero();
        assertThat(read(topic, 0, MessageProperties.format(Map.of("KEYS", key))))
                .containsExactly(0);
    }

    /** Returns seven letters that give a hash when they follow a prefix. They are the digits of a number in base 31. */
    private static String textWithHash(int hash, String prefix) {
        StringBuilder text = new StringBuilder("AAAAAAA");
        int missing = hash - (prefix + text).hashCode();
        long rest = missing & 0xFFFF_FFFFL;
        for (int i = text.length() - 1; i >= 0; i--) {
            text.setCharAt(i, (char) ('A' + rest % 31));
            rest /= 31;
        }
        return text.toString();
    }

    @Test
    void theLastOfEqualPropertiesCounts() {
        String twice = "KEYS\u0001a\u0002KEYS\u0001b\u0002KEYS\u0001\u0002TAGS\u0001t";
        assertThat(read("T", 0, twice)).containsExactly(RecordKeys.ofKey("T", "b"), RecordKeys.ofTag("T", "t"));
    }

    @Test
    void rolledBackRecordHasNoKeys() {
        assertThat(read("T", SysFlag.ROLLBACK, "KEYS\u0001a\u0002")).isEmpty();
        assertThat(read("T", SysFlag.PREPARED, "KEYS\u0001a\u0002")).hasSize(1);
        assertThat(read("T", SysFlag.COMMIT, "KEYS\u0001a\u0002")).hasSize(1);
    }
}
