package io.pharos.protocol.internal.access;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import io.pharos.protocol.internal.mapping.HeaderFields;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import org.jspecify.annotations.Nullable;

/**
 * CHECK_ACCESS (31103): the broker's decision on an action of a user, as an {@link Answer} in the header.
 *
 * @param sourceIp the user's address; null for that of this request
 */
public record CheckAccess(
        String user,
        AclAction action,
        AclResource resource,
        @Nullable String sourceIp) implements DeclaredRequest {
    public static final RequestSpec<CheckAccess> SPEC = new RequestSpec<>(31_103, "CHECK_ACCESS", CheckAccess::decode);

    /** {@code reason} names the deciding entry. */
    public record Answer(boolean allowed, String reason) implements HeaderFields {
        public static Answer from(ExtFields ext) {
            return HeaderMapper.decode("CHECK_ACCESS", ext, Answer.class);
        }
    }

    private static CheckAccess decode(Command command) {
        FieldReader fields = new FieldReader("CHECK_ACCESS", command.ext());
        try {
            return new CheckAccess(
                    fields.text("username"),
                    AclAction.parse(fields.text("action")),
                    AclResource.parse(fields.text("resource")),
                    fields.optionalText("sourceIp"));
        } catch (IllegalArgumentException invalid) {
            throw Bodies.invalid(String.valueOf(invalid.getMessage()));
        }
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("username", user)
                .put("action", action.toString())
                .put("resource", resource.toString())
                .put("sourceIp", sourceIp)
                .build();
    }
}
