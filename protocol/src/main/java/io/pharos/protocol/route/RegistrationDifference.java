package io.pharos.protocol.route;

import com.fasterxml.jackson.core.JsonToken;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a JSON body incrementally against the broker's previous one. Topic entries with unchanged bytes are reused
 * without parsing, and the others are parsed one by one. The head and tail are parsed together, as a document with an
 * empty topic table. Each part is self-contained, so the result equals that of a full parse.
 *
 * <p>Returns null if the body has another layout, too many differences or any error.
 */
final class RegistrationDifference {
    private static final byte[] TABLE = "\"topicConfigTable\":{".getBytes(StandardCharsets.US_ASCII);
    private static final int MAX_DIFFERENT = 64;
    private static final int FIRST_WINDOW = 1024;
    private static final int WINDOW_GROWTH = 16;

    private final ByteBuffer body;
    private final int start;
    private final int end;
    private final List<TopicRun> known;
    private final UnaryOperator<TopicRun> share;
    private final Map<String, TopicConfig> topics;

    /** The known topic that is expected next: its run, and its index in that run. */
    private int nextRun;

    private int nextMember;

    /** Creates a decoder for the bytes from position to limit. It does not move the buffer's position. */
    RegistrationDifference(ByteBuffer body, KnownBody last, UnaryOperator<TopicRun> share) {
        this.body = body.duplicate();
        this.start = body.position();
        this.end = body.limit();
        this.known = last.runs();
        this.share = share;
        this.topics = new LinkedHashMap<>();
    }

    RegistrationDecoder.@Nullable Decoded decode() {
        int table = tableStart();
        if (table < 0) {
            return null;
        }
        TopicRun.Splitter splitter = new TopicRun.Splitter(body, table, share);
        int tail = readTable(table, splitter);
        if (tail < 0) {
            return null;
        }
        int headLength = table - start;
        byte[] frame = new byte[headLength + end - tail];
        body.limit(end).get(start, frame, 0, headLength).get(tail, frame, headLength, end - tail);
        PlainRegistration envelope;
        try {
            envelope = PlainRegistration.read(frame);
        } catch (RequestFailed invalid) {
            // The full parse finds the same error, and reports it for the body as it was received.
            return null;
        }
        if (!envelope.layout().isEmptyTableAt(headLength)) {
            return null;
        }
        byte[] head = Arrays.copyOf(frame, headLength);
        byte[] rest = Arrays.copyOfRange(frame, headLength, frame.length);
        KnownBody next = envelope.layout().assemble(head, splitter.finish(), rest);
        return new RegistrationDecoder.Decoded(envelope.registration(topics), next);
    }

    private int tableStart() {
        ByteBuffer table = ByteBuffer.wrap(TABLE);
        for (int at = start; at <= end - TABLE.length; at++) {
            if (body.get(at) == TABLE[0]
                    && table.mismatch(body.limit(at + TABLE.length).position(at)) < 0) {
                return at + TABLE.length;
            }
            body.limit(end);
        }
        return -1;
    }

    /** Reads the entries. Returns the index of the brace that closes the table, or -1. */
    private int readTable(int table, TopicRun.Splitter splitter) {
        int different = 0;
        int at = table;
        while (at < end) {
            TopicRun run = knownRunAt(at, splitter);
            if (run != null) {
                splitter.add(run);
                run.topics().forEach(topic -> topics.put(topic.name(), topic));
                at += run.size();
                continue;
            }
            Entry member = knownMemberAt(at, splitter.isEmpty());
            if (member == null) {
                if (body.limit(end).get(at) == '}') {
                    return at;
                }
                member = ++different > MAX_DIFFERENT ? null : readAt(at, splitter.isEmpty());
                if (member == null) {
                    return -1;
                }
                skipPast(member.topic().name());
            }
            topics.put(member.topic().name(), member.topic());
            at += member.size();
            splitter.add(member.topic(), at);
        }
        return -1;
    }

    /** Returns the next known run if all of it is at this index. */
    private @Nullable TopicRun knownRunAt(int at, TopicRun.Splitter splitter) {
        if (!splitter.isBetweenRuns() || nextMember != 0 || !mayBeNext(splitter.isEmpty())) {
            return null;
        }
        TopicRun run = known.get(nextRun);
        if (!run.isAt(body, at, end) || !(run.isComplete() || body.limit(end).get(at + run.size()) == '}')) {
            return null;
        }
        nextRun++;
        return run;
    }

    /** Returns the next known entry if it is at this index. */
    private @Nullable Entry knownMemberAt(int at, boolean first) {
        if (!mayBeNext(first)) {
            return null;
        }
        TopicRun run = known.get(nextRun);
        if (!run.memberIsAt(nextMember, body, at, end)) {
            return null;
        }
        Entry member = new Entry(run.topics().get(nextMember), run.memberSize(nextMember));
        expectAfter(nextRun, nextMember);
        return member;
    }

    /** Only the first member of a table has no comma before it. */
    private boolean mayBeNext(boolean first) {
        return nextRun < known.size() && (nextRun == 0 && nextMember == 0) == first;
    }

    /** Skips the known entries up to and including a topic that was just parsed again. */
    private void skipPast(String topic) {
        int from = nextMember;
        for (int i = nextRun; i < known.size(); i++) {
            List<TopicConfig> members = known.get(i).topics();
            for (int j = from; j < members.size(); j++) {
                if (members.get(j).name().equals(topic)) {
                    expectAfter(i, j);
                    return;
                }
            }
            from = 0;
        }
    }

    private void expectAfter(int run, int member) {
        boolean last = member + 1 == known.get(run).topics().size();
        nextRun = last ? run + 1 : run;
        nextMember = last ? 0 : member + 1;
    }

    private @Nullable Entry readAt(int at, boolean first) {
        int from = at;
        if (!first) {
            if (body.get(at) != ',') {
                return null;
            }
            from++;
        }
        for (long window = FIRST_WINDOW; ; window *= WINDOW_GROWTH) {
            int length = (int) Math.min(window, end - from);
            try {
                return readWithin(at, from, length);
            } catch (RequestFailed truncatedOrInvalid) {
                if (length == end - from) {
                    return null;
                }
            }
        }
    }

    /** Parses one entry, as the first field of an object that is opened just before it. */
    private Entry readWithin(int at, int from, int length) {
        byte[] window = new byte[length + 1];
        window[0] = '{';
        body.get(from, window, 1, length);
        return Json.readStart(PlainRegistration.WHAT, window, json -> {
            String key = json.nextFieldName();
            if (key == null || json.nextToken() != JsonToken.START_OBJECT) {
                throw Json.refused(PlainRegistration.WHAT, "a topic is expected");
            }
            TopicConfig topic = TopicConfigReader.read(PlainRegistration.WHAT, key, json);
            return new Entry(topic, (int) json.currentLocation().getByteOffset() - 1 + from - at);
        });
    }

    /**
     * A member of the table.
     *
     * @param size bytes, the comma before it included
     */
    private record Entry(TopicConfig topic, int size) {}
}
