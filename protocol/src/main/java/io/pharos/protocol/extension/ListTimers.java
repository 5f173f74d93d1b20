package io.pharos.protocol.extension;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * LIST_TIMERS (31052): one page of a broker's pending timed messages, in delivery order. An extension.
 *
 * <p>Response: 0; the body has a {@link TimerKey} and a record for each. An empty body ends the listing.
 *
 * <p>A page has up to 512, and a key is two big-endian int64.
 *
 * @param from the lowest key to list
 */
public record ListTimers(TimerKey from) implements Request {
    public static final RequestSpec<ListTimers> SPEC = new RequestSpec<>(31_052, "LIST_TIMERS", ListTimers::decode);

    /** A pending timed message. The record has its destination in {@code REAL_TOPIC} and {@code REAL_QID}. */
    public record Timer(TimerKey key, MessageRecord record) {}

    private static ListTimers decode(Command command) {
        FieldReader fields = new FieldReader("LIST_TIMERS", command.ext());
        return new ListTimers(new TimerKey(fields.numberOr("due", 0), fields.numberOr("id", 0)));
    }

    @Override
    public RequestSpec<ListTimers> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("due", from.dueMillis())
                .put("id", from.id())
                .build();
    }

    /** Encodes a response body. */
    public static byte[] encodePage(List<Timer> page) {
        ByteBuffer body = ByteBuffer.allocate(page.stream()
                .mapToInt(timer -> TimerKey.BYTES + timer.record.size())
                .sum());
        for (Timer timer : page) {
            timer.key.write(body);
            body.put(timer.record.bytes());
        }
        return body.array();
    }

    /**
     * Decodes a response body. The records are views of it.
     *
     * @throws RequestFailed if it is malformed
     */
    public static List<Timer> decodePage(ByteBuffer body) {
        List<Timer> page = new ArrayList<>();
        ByteBuffer rest = body.duplicate();
        while (rest.hasRemaining()) {
            MessageRecord record = MessageRecord.at(rest, rest.position() + TimerKey.BYTES, rest.limit());
            if (record == null) {
                throw new RequestFailed(ResponseCode.SYSTEM_ERROR, "LIST_TIMERS: the response has a malformed record");
            }
            page.add(new Timer(TimerKey.read(rest), record));
            rest.position(rest.position() + record.size());
        }
        return page;
    }
}
