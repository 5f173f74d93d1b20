package io.pharos.protocol.internal.access;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;

/** AUTH_GET_ACL (3009). The response is an {@link Acl}, or has no body if the user has no entries. */
public record GetAcl(String user) implements DeclaredRequest {
    public static final RequestSpec<GetAcl> SPEC = new RequestSpec<>(
            3009,
            "AUTH_GET_ACL",
            command -> new GetAcl(Acl.userOf(new FieldReader("AUTH_GET_ACL", command.ext()).text("subject"))));

    @Override
    public ExtFields toExt() {
        return ExtFields.of("subject", Acl.subjectOf(user));
    }
}
