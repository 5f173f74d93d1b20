package io.pharos.protocol.internal.access;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * AUTH_CREATE_ACL (3006) and AUTH_UPDATE_ACL (3007), which act alike: each entry replaces the user's entry for its
 * policy and resource. The body is an {@link Acl}, whose subject wins over the header's.
 */
public record PutAcl(boolean update, Acl acl) implements Request {
    public static final RequestSpec<PutAcl> CREATE =
            new RequestSpec<>(3006, "AUTH_CREATE_ACL", command -> decode(false, command));
    public static final RequestSpec<PutAcl> UPDATE =
            new RequestSpec<>(3007, "AUTH_UPDATE_ACL", command -> decode(true, command));

    private static PutAcl decode(boolean update, Command command) {
        Acl acl = Acl.decode(command.body());
        if (acl.entries().isEmpty()) {
            throw Bodies.invalid("the ACL has no entry; name a resource, its actions and a decision");
        }
        String user = acl.user().isEmpty()
                ? Acl.userOf(Objects.requireNonNullElse(command.ext().get("subject"), ""))
                : acl.user();
        return new PutAcl(update, new Acl(user, acl.entries()));
    }

    @Override
    public RequestSpec<PutAcl> spec() {
        return update ? UPDATE : CREATE;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.of("subject", Acl.subjectOf(acl.user()));
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(acl.encode());
    }
}
