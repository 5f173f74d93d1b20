package io.pharos.protocol.internal.access;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * AUTH_CREATE_USER (3001), AUTH_UPDATE_USER (3002), AUTH_DELETE_USER (3003), AUTH_GET_USER (3004) and AUTH_LIST_USER
 * (3005). A query responds with {@link UserInfo}, and without a body if it finds nothing.
 *
 * @param name of the user; for a list, a part of the names
 * @param body the {@link UserInfo} to create, or with the fields to update
 */
public record UserRequest(Kind kind, String name, ByteBuffer body) implements Request {
    public static final RequestSpec<UserRequest> CREATE = spec(3001, Kind.CREATE);
    public static final RequestSpec<UserRequest> UPDATE = spec(3002, Kind.UPDATE);
    public static final RequestSpec<UserRequest> DELETE = spec(3003, Kind.DELETE);
    public static final RequestSpec<UserRequest> GET = spec(3004, Kind.GET);
    public static final RequestSpec<UserRequest> LIST = spec(3005, Kind.LIST);

    /** The operation. */
    public enum Kind {
        CREATE,
        UPDATE,
        DELETE,
        GET,
        LIST;

        private String field() {
            return this == LIST ? "filter" : "username";
        }
    }

    public static UserRequest of(Kind kind, String name) {
        return new UserRequest(kind, name, Command.NO_BODY);
    }

    public static UserRequest of(Kind kind, UserInfo user) {
        return new UserRequest(kind, user.name(), ByteBuffer.wrap(user.encode()));
    }

    private static RequestSpec<UserRequest> spec(int code, Kind kind) {
        return new RequestSpec<>(code, "AUTH_" + kind + "_USER", command -> {
            String name = Objects.requireNonNullElse(command.ext().get(kind.field()), "");
            if (name.isBlank() && kind != Kind.LIST) {
                throw Bodies.invalid("The username is blank");
            }
            return new UserRequest(kind, name, command.body());
        });
    }

    @Override
    public RequestSpec<UserRequest> spec() {
        return switch (kind) {
            case CREATE -> CREATE;
            case UPDATE -> UPDATE;
            case DELETE -> DELETE;
            case GET -> GET;
            case LIST -> LIST;
        };
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.of(kind.field(), name);
    }
}
