package io.pharos.protocol.internal.access;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import io.pharos.protocol.internal.replication.RelayRequest;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * AUTHORIZE_CHANGE (31105): a name server or controller, which has no users, lets a broker decide on an operator's
 * request. The response is 0 if a user with the right has signed that request, and 16 with the reason if not.
 *
 * <p>A denial has the field {@code denied=true}, and a broker without access control responds with 14. Only a server's
 * credential may ask.
 *
 * @param topic whose route the operator deletes, which needs Delete on it, or whose change it notes; null for Update on the cluster
 * @param signed the operator's request and address
 */
public record AuthorizeChange(@Nullable String topic, RelayRequest signed) implements DeclaredRequest {
    /** A field of a response that denies the operator. Code 16 without it denies the name server itself. */
    public static final String DENIED = "denied";

    public static final RequestSpec<AuthorizeChange> SPEC = new RequestSpec<>(
            31_105,
            "AUTHORIZE_CHANGE",
            command -> new AuthorizeChange(command.ext().get("topic"), RelayRequest.SPEC.decode(command)));

    @Override
    public ExtFields toExt() {
        return ExtFields.builder().put("topic", topic).build();
    }

    @Override
    public ByteBuffer body() {
        return signed.body();
    }
}
