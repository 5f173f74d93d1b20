package io.pharos.protocol.internal.access;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;

/**
 * ADD_USER (31101): creates a user and its entries in one change. The body is a {@link UserDetails} with a password or
 * with sealed secrets. If the user exists, nothing changes, and the response has the field {@link #EXISTS}.
 *
 * @param replacesConfigured whether it also replaces a user that is still as the broker's configuration has created it
 * @param replacesAny whether it replaces any user of that name
 */
public record AddUser(UserDetails details, boolean replacesConfigured, boolean replacesAny) implements Request {
    private static final String REPLACES_CONFIGURED = "replacesConfigured";
    private static final String REPLACES_ANY = "replacesAny";

    public static final RequestSpec<AddUser> SPEC = new RequestSpec<>(
            31_101,
            "ADD_USER",
            command -> new AddUser(
                    Bodies.read("a user", command.body(), UserDetails::read),
                    "true".equals(command.ext().get(REPLACES_CONFIGURED)),
                    "true".equals(command.ext().get(REPLACES_ANY))));

    /** {@code same} if the existing user is as the request describes it, else {@code different}. */
    public static final String EXISTS = "exists";

    public AddUser(UserDetails details) {
        this(details, false);
    }

    public AddUser(UserDetails details, boolean replacesConfigured) {
        this(details, replacesConfigured, false);
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put(REPLACES_CONFIGURED, replacesConfigured ? "true" : null)
                .put(REPLACES_ANY, replacesAny ? "true" : null)
                .build();
    }

    @Override
    public RequestSpec<AddUser> spec() {
        return SPEC;
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Json.write(details::write));
    }
}
