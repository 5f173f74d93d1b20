package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import io.pharos.protocol.route.Names;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * DROP_DEAD_LETTERS (31253): hides messages of a group's dead letter topic from all consumers. An extension. Idempotent.
 *
 * <p>Responses: 0; 14 while a replica lacks feature level 5; 17; 29 for an offset after the end of the queue.
 *
 * <p>The body has up to 1,000 offsets, each a big-endian int64.
 *
 * @param offsets of the messages in the queue; none to check only that the request would be accepted
 */
public record DropDeadLetters(String group, int queueId, List<Long> offsets) implements DeclaredRequest {
    public static final RequestSpec<DropDeadLetters> SPEC =
            new RequestSpec<>(31_253, "DROP_DEAD_LETTERS", command -> decode("DROP_DEAD_LETTERS", command));

    public static final int MAX_OFFSETS = 1_000;

    /** The most dropped letters of one queue, and the most resent ones. It bounds the cost of a change. */
    public static final int MAX_PER_QUEUE = 100_000;

    /** The group's dead letter topic. */
    public String topic() {
        return Names.DEAD_LETTERS + group;
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Numbers.encode(offsets));
    }

    static DropDeadLetters decode(String name, Command command) {
        FieldReader fields = new FieldReader(name, command.ext());
        return new DropDeadLetters(
                fields.text("consumerGroup"),
                (int) fields.number("queueId", 0, Integer.MAX_VALUE),
                Numbers.decode(name, command.body(), MAX_OFFSETS));
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("consumerGroup", group)
                .put("queueId", queueId)
                .build();
    }
}
