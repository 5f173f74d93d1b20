package io.pharos.protocol.internal.access;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;

/**
 * ADD_USER (31101): creates a user and its entries in one change. The body is a {@link UserDetails} with a password or
 * with sealed secrets. If the user exists, nothing changes, and the response has the field {@link #EXISTS}.
 */
public record AddUser(UserDetails details) implements Request {
    public static final RequestSpec<AddUser> SPEC = new RequestSpec<>(
            31_101, "ADD_USER", command -> new AddUser(Bodies.read("a user", command.body(), UserDetails::read)));

    /** {@code same} if the existing user is as the request describes it, else {@code different}. */
    public static final String EXISTS = "exists";

    @Override
    public RequestSpec<AddUser> spec() {
        return SPEC;
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Json.write(details::write));
    }
}
