package io.pharos.protocol.internal.access;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/** AUTH_LIST_ACL (3010): the entries whose subject and resource contain the filters, as an array of {@link Acl}. */
public record ListAcls(
        @Field(orElse = "") String subjectFilter,
        @Field(orElse = "") String resourceFilter) implements HeaderRequest {
    public static final RequestSpec<ListAcls> SPEC = HeaderMapper.spec(3010, "AUTH_LIST_ACL", ListAcls.class);
}
