package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * PURGE_TOPIC (31251): makes the oldest messages of a topic expire now. An extension. Idempotent with the same limits.
 *
 * <p>Responses: 0 with a {@link Cut} for each queue, by queue id; 16 for a system topic; 17; 29 for a recreated topic.
 *
 * @param beforeMillis messages that were stored at or after this time stay; {@link #ALL} for none
 * @param dryRun whether nothing is changed
 * @param limits by queue id, the offsets from which messages stay, such as those of a dry run. Further queues keep all their
 *     messages. Empty for no limits
 * @param begun the field {@link #BEGUN} of a dry run's response, so that a recreated topic is not purged; null for any topic
 */
public record PurgeTopic(
        String topic,
        long beforeMillis,
        boolean dryRun,
        List<Long> limits,
        @Nullable Long begun) implements DeclaredRequest {
    public static final RequestSpec<PurgeTopic> SPEC = new RequestSpec<>(31_251, "PURGE_TOPIC", PurgeTopic::decode);

    public static final long ALL = Long.MAX_VALUE;

    /** The field that has the commit log offset at which the topic began. */
    public static final String BEGUN = "begun";

    private static final int MAX_QUEUES = 1 << 16;

    public PurgeTopic(String topic, long beforeMillis, boolean dryRun, List<Long> limits) {
        this(topic, beforeMillis, dryRun, limits, null);
    }

    /** The first offset of a queue before and after a purge. */
    public record Cut(long from, long to) {}

    public static byte[] encode(List<Cut> cuts) {
        return Numbers.encode(
                cuts.stream().flatMap(cut -> Stream.of(cut.from, cut.to)).toList());
    }

    /** Throws {@link io.pharos.protocol.frame.RequestFailed} if the body is malformed. */
    public static List<Cut> decodeCuts(ByteBuffer body) {
        List<Long> offsets = Numbers.decode(SPEC.name(), body, 2 * MAX_QUEUES);
        return IntStream.range(0, offsets.size() / 2)
                .mapToObj(queueId -> new Cut(offsets.get(2 * queueId), offsets.get(2 * queueId + 1)))
                .toList();
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Numbers.encode(limits));
    }

    private static PurgeTopic decode(Command command) {
        FieldReader fields = new FieldReader(SPEC.name(), command.ext());
        return new PurgeTopic(
                fields.text("topic"),
                fields.number("beforeTimestamp", 0, ALL),
                fields.flag("dryRun"),
                Numbers.decode(SPEC.name(), command.body(), MAX_QUEUES),
                fields.optionalNumber(BEGUN, Long.MIN_VALUE, Long.MAX_VALUE));
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("topic", topic)
                .put("beforeTimestamp", beforeMillis)
                .put("dryRun", dryRun)
                .put(BEGUN, begun == null ? null : begun.toString())
                .build();
    }
}
