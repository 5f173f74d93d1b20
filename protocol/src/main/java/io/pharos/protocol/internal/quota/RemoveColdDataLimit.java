package io.pharos.protocol.internal.quota;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import java.nio.ByteBuffer;

/**
 * REMOVE_COLD_DATA_FLOW_CTR_CONFIG (2002): removes a consumer group's limit on cold data. It succeeds if there is none.
 * Source: Apache RocketMQ's {@code AdminBrokerProcessor}.
 *
 * @param body the group's name in UTF-8
 */
public record RemoveColdDataLimit(ByteBuffer body) implements HeaderRequest {
    public static final RequestSpec<RemoveColdDataLimit> SPEC =
            HeaderMapper.spec(2002, "REMOVE_COLD_DATA_FLOW_CTR_CONFIG", RemoveColdDataLimit.class);

    /** Throws {@link io.pharos.protocol.frame.RequestFailed} for an invalid name. */
    public QuotaSubject group() {
        return QuotaSubject.group(UTF_8.decode(body.duplicate()).toString());
    }
}
