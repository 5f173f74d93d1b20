package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * REPORT_FAILURES (31286): a listener that pulls reports its failures, and any listener its own retry settings. An extension.
 *
 * <p>Responses: 0; 29 for a report that is too large; 3 from Apache RocketMQ.
 *
 * <p>The body is a JSON {@link Report}. A broker keeps it only in memory.
 */
public record ReportFailures(String group, Report report) implements DeclaredRequest {
    public static final RequestSpec<ReportFailures> SPEC =
            new RequestSpec<>(31_286, "REPORT_FAILURES", ReportFailures::decode);

    /** These limits bound a broker's work for a listener, which reports once a second at most. */
    public static final int MAX_FAILED = 50;

    public static final int MAX_FINISHED = 200;

    /** A member repeats its settings this often. */
    public static final Duration SETTINGS_PERIOD = Duration.ofSeconds(30);

    private static final int MAX_BODY_BYTES = 1 << 20;

    /**
     * What has happened since the last report.
     *
     * @param finished the messages that had failed, and are now consumed or dead letters
     * @param localRetries those that have stayed inside the client
     */
    public record Report(
            GetRetryStatus.Member member, List<Failed> failed, List<Id> finished, List<Count> localRetries) {}

    /** A message of a topic, to which its producer has sent it. */
    public record Id(String topic, String messageId) {}

    /** A number of retries in a topic. */
    public record Count(String topic, int retries) {}

    /**
     * As {@link GetFailures.Failure}, but its times do not depend on the client's clock.
     *
     * @param ageMillis since the failure
     * @param delayMillis from the failure to the next attempt
     * @param blocksQueue whether the group's offset stays at the message
     */
    public record Failed(
            Id id,
            int queueId,
            long offset,
            int attempt,
            long ageMillis,
            long delayMillis,
            boolean blocksQueue,
            @Nullable String cause) {}

    private static ReportFailures decode(Command command) {
        String group = new FieldReader(SPEC.name(), command.ext()).text("consumerGroup");
        if (command.body().remaining() > MAX_BODY_BYTES) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "the report exceeds " + MAX_BODY_BYTES + " bytes; report fewer failures");
        }
        return new ReportFailures(group, JsonMapper.STRICT.decode("failure report", command.body(), Report.class));
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.of("consumerGroup", group);
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(JsonMapper.STRICT.encode(report));
    }
}
