package io.pharos.protocol.internal.access;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import java.util.Objects;

/** AUTH_LIST_ACL (3010): the entries whose subject and resource contain the filters, as an array of {@link Acl}. */
public record ListAcls(String subjectFilter, String resourceFilter) implements Request {
    public static final RequestSpec<ListAcls> SPEC = new RequestSpec<>(
            3010,
            "AUTH_LIST_ACL",
            command -> new ListAcls(
                    Objects.requireNonNullElse(command.ext().get("subjectFilter"), ""),
                    Objects.requireNonNullElse(command.ext().get("resourceFilter"), "")));

    @Override
    public RequestSpec<ListAcls> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("subjectFilter", subjectFilter)
                .put("resourceFilter", resourceFilter)
                .build();
    }
}
