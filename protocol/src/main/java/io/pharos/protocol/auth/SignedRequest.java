package io.pharos.protocol.auth;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import java.nio.ByteBuffer;

/**
 * A request that is signed when it is encoded.
 *
 * @param request the request to sign
 * @param credential the credential to sign it with
 */
public record SignedRequest(Request request, Credential credential) implements Request {

    @Override
    public RequestSpec<?> spec() {
        return request.spec();
    }

    @Override
    public ExtFields toExt() {
        return Signatures.signed(request.toExt(), request.body(), credential);
    }

    @Override
    public ByteBuffer body() {
        return request.body();
    }
}
