package io.pharos.protocol.internal.access;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import org.jspecify.annotations.Nullable;

/**
 * AUTH_DELETE_ACL (3008).
 *
 * @param resource null deletes all entries of the user, in both policies
 */
public record DeleteAcl(
        String user, AclEntry.Policy policy, @Nullable AclResource resource) implements DeclaredRequest {
    public static final RequestSpec<DeleteAcl> SPEC = new RequestSpec<>(3008, "AUTH_DELETE_ACL", DeleteAcl::decode);

    private static DeleteAcl decode(Command command) {
        FieldReader fields = new FieldReader("AUTH_DELETE_ACL", command.ext());
        String resource = fields.optionalText("resource");
        try {
            return new DeleteAcl(
                    Acl.userOf(fields.text("subject")),
                    AclEntry.Policy.parse(fields.optionalText("policyType")),
                    resource == null || resource.isBlank() ? null : AclResource.parse(resource));
        } catch (IllegalArgumentException invalid) {
            throw Bodies.invalid(String.valueOf(invalid.getMessage()));
        }
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("subject", Acl.subjectOf(user))
                .put("policyType", policy.toString())
                .put("resource", resource == null ? null : resource.toString())
                .build();
    }
}
