package io.pharos.protocol.internal.access;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * LIST_USERS (31100): one page of {@link UserDetails}, by name. An empty array ends the listing.
 *
 * <p>A user is the JSON of request 3004 with the member {@code policies} of 3009. A super user also gets
 * {@code secretCheck}, which is equal for equal secrets. Only brokers can decrypt {@code sealedSecrets}.
 *
 * @param after the last name of the previous page; empty for the first
 * @param sealed asks for the encrypted secrets too, which only a super user may
 */
public record ListUsers(@Field(orElse = "") String after, boolean sealed) implements HeaderRequest {
    public static final RequestSpec<ListUsers> SPEC = HeaderMapper.spec(31_100, "LIST_USERS", ListUsers.class);
}
