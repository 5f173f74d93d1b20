package io.pharos.protocol.route;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Parses a JSON registration body, and records the byte positions of its parts. */
final class PlainRegistration {
    static final String WHAT = "registration body";
    private static final String WRAPPER = "topicConfigSerializeWrapper";

    private DataVersion dataVersion = DataVersion.NONE;
    private final Map<String, TopicConfig> topics = new LinkedHashMap<>();
    private final Map<String, QueueMapping> mappings = new LinkedHashMap<>();
    private final @Nullable List<String> filters;
    private final Layout layout = new Layout();
    private final PartCount parts = new PartCount(WHAT);

    private PlainRegistration(@Nullable List<String> filters) {
        this.filters = filters;
    }

    /** Reads the bare table of peers before 3.0.11. */
    static PlainRegistration readLegacy(byte[] bytes) {
        return Json.read(WHAT, bytes, 0, bytes.length, json -> {
            PlainRegistration read = new PlainRegistration(null);
            object("it", json, read::wrapped);
            return read;
        });
    }

    /** Reads the form since 3.0.11. */
    static PlainRegistration read(byte[] bytes) {
        return Json.read(WHAT, bytes, 0, bytes.length, json -> {
            PlainRegistration read = new PlainRegistration(new ArrayList<>());
            object("it", json, read::member);
            return read;
        });
    }

    Registration registration() {
        return registration(topics);
    }

    /** Returns the registration with another topic table. */
    Registration registration(Map<String, TopicConfig> table) {
        return new Registration(dataVersion, table, mappings, filters);
    }

    Layout layout() {
        return layout;
    }

    private static void object(String which, JsonParser json, Json.Member member) throws IOException {
        if (json.currentToken() == JsonToken.VALUE_NULL) {
            throw Json.refused(WHAT, which + " is null; leave it out or fill it");
        }
        Json.object(WHAT, json, member);
    }

    private void member(String name, JsonParser json) throws IOException {
        switch (name) {
            case "filterServerList" -> {
                if (filters != null) {
                    RegistrationCodec.readFilterServers(WHAT, json, filters);
                }
            }
            case WRAPPER -> object(WRAPPER, json, this::wrapped);
            default -> json.skipChildren();
        }
    }

    private void wrapped(String name, JsonParser json) throws IOException {
        switch (name) {
            case "dataVersion" -> dataVersion = DataVersionCodec.read(json);
            case "mappingDataVersion" -> {
                int start = offset(json);
                json.skipChildren();
                layout.ignoreDigits(start, offset(json));
            }
            case "topicConfigTable" -> {
                layout.table(offset(json));
                Json.object(WHAT, json, this::topic);
            }
            case "topicQueueMappingInfoMap" ->
                Json.object(WHAT, json, (topic, value) -> {
                    QueueMapping mapping = QueueMappingCodec.read(value);
                    parts.add(mapping);
                    mappings.put(topic, mapping);
                });
            default -> json.skipChildren();
        }
    }

    private void topic(String key, JsonParser json) throws IOException {
        TopicConfig topic = TopicConfigReader.read(WHAT, key, json);
        parts.add(topic);
        topics.put(topic.name(), topic);
        layout.entry(topic, offset(json));
    }

    /** The byte index after the last token. It is exact after the braces of an object. */
    private static int offset(JsonParser json) {
        return (int) json.currentLocation().getByteOffset();
    }

    /** Where the parts are, as byte indexes. */
    static final class Layout {
        /**
         * The maximum length of the range whose digits are ignored. Apache RocketMQ brokers send about 70 bytes there.
         */
        private static final int MAX_IGNORED_BYTES = 256;

        private final List<TopicConfig> topics = new ArrayList<>();
        private int[] ends = new int[16];
        private int tables;
        private int ignoredStart;
        private int ignoredEnd;

        /** A longer range is compared exactly, because each differing digit costs one comparison on an event loop. */
        private void ignoreDigits(int start, int end) {
            boolean withinLimit = end - start <= MAX_IGNORED_BYTES;
            ignoredStart = withinLimit ? start : 0;
            ignoredEnd = withinLimit ? end : 0;
        }

        private void table(int start) {
            tables++;
            ends[0] = start;
        }

        private void entry(TopicConfig topic, int end) {
            topics.add(topic);
            if (topics.size() == ends.length) {
                ends = Arrays.copyOf(ends, ends.length * 2);
            }
            ends[topics.size()] = end;
        }

        /** Whether the only topic table starts here and is empty. */
        boolean isEmptyTableAt(int index) {
            return tables == 1 && topics.isEmpty() && ends[0] == index;
        }

        /** Splits the parsed bytes into head, topic runs and tail. */
        KnownBody split(byte[] bytes, UnaryOperator<TopicRun> share) {
            if (tables > 1 || !isUtf8(bytes)) {
                return KnownBody.inOnePiece(bytes);
            }
            TopicRun.Splitter splitter = new TopicRun.Splitter(ByteBuffer.wrap(bytes), ends[0], share);
            for (int i = 0; i < topics.size(); i++) {
                splitter.add(topics.get(i), ends[i + 1]);
            }
            int head = tables == 0 ? bytes.length : ends[0];
            int tail = tables == 0 ? bytes.length : ends[topics.size()];
            return assemble(
                    Arrays.copyOf(bytes, head), splitter.finish(), Arrays.copyOfRange(bytes, tail, bytes.length));
        }

        /**
         * The indexes are byte offsets only for plain UTF-8. Jackson also accepts UTF-16, UTF-32 and byte order marks.
         */
        private static boolean isUtf8(byte[] bytes) {
            return bytes.length > 1 && bytes[0] == '{' && bytes[1] != 0;
        }

        /** Assembles a body from its parts. The head must be the one that was parsed for this layout. */
        KnownBody assemble(byte[] head, List<TopicRun> runs, byte[] tail) {
            boolean inHead = ignoredEnd <= head.length;
            return KnownBody.of(head, inHead ? ignoredStart : 0, inHead ? ignoredEnd : 0, runs, tail);
        }
    }
}
