package io.pharos.protocol.internal.access;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import io.pharos.protocol.internal.replication.RelayRequest;
import java.nio.ByteBuffer;

/**
 * FORWARD_REQUEST (31110): a broker passes the request of a gRPC client, with the client's address, to another group.
 * The body is that of a {@link RelayRequest}, whose replica id has no meaning here. The response is that of the inner
 * request.
 *
 * <p>The code is 3 unless a server's credential has signed the envelope.
 */
public record ForwardRequest(RelayRequest envelope) implements DeclaredRequest {
    public static final RequestSpec<ForwardRequest> SPEC = new RequestSpec<>(
            31_110, "FORWARD_REQUEST", command -> new ForwardRequest(RelayRequest.SPEC.decode(command)));

    @Override
    public ByteBuffer body() {
        return envelope.body();
    }
}
