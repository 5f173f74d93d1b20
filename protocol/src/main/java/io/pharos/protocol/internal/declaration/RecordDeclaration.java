package io.pharos.protocol.internal.declaration;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import java.util.stream.Stream;

/**
 * RECORD_DECLARATION (31265): remembers values that an application has declared for a topic. An extension. Idempotent.
 *
 * <p>Responses: 0; 17 if the topic does not exist; 29 for a system topic, or if the values have 1,024 characters or more.
 * GET_TOPIC_CONFIG returns the {@link TopicRecord}.
 *
 * @param values separated by commas, which no attribute of a topic can contain
 */
public record RecordDeclaration(String topic, String values) implements HeaderRequest {
    public static final RequestSpec<RecordDeclaration> SPEC =
            HeaderMapper.spec(31_265, "RECORD_DECLARATION", RecordDeclaration.class);

    public static RecordDeclaration of(String topic, TopicRecord added) {
        return new RecordDeclaration(topic, String.join(",", added.values()));
    }

    /** Throws {@link RequestFailed} if the values do not fit into a record. */
    public TopicRecord added() {
        if (values.length() >= TopicRecord.MAX_LENGTH) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "the declared values have " + values.length() + " characters; declare fewer than "
                            + TopicRecord.MAX_LENGTH);
        }
        return new TopicRecord(Stream.of(values.split(",", -1))
                .filter(value -> !value.isEmpty())
                .distinct()
                .toList());
    }
}
