package io.pharos.protocol.internal.quota;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import java.nio.ByteBuffer;

/**
 * SET_QUOTA (31120): sets the limits in the body. The subject's other limits stay.
 *
 * <p>The body is a {@link Quota} in JSON, where -1 means unlimited. Responses: 0; 29 if it is invalid; 14 on a slave.
 */
public record SetQuota(Quota quota) implements DeclaredRequest {
    public static final RequestSpec<SetQuota> SPEC =
            new RequestSpec<>(31_120, "SET_QUOTA", command -> new SetQuota(Quota.decode(command.body())));

    public SetQuota {
        if (quota.limits().isEmpty()) {
            throw QuotaSubject.invalid("the quota has no limit; give at least one");
        }
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(quota.encode());
    }
}
