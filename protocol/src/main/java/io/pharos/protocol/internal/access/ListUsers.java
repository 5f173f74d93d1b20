package io.pharos.protocol.internal.access;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import java.util.Objects;

/**
 * LIST_USERS (31100): one page of {@link UserDetails}, by name. An empty array ends the listing.
 *
 * @param after the last name of the previous page; empty for the first
 * @param sealed asks for the encrypted secrets too, which only a super user may
 */
public record ListUsers(String after, boolean sealed) implements Request {
    public static final RequestSpec<ListUsers> SPEC = new RequestSpec<>(31_100, "LIST_USERS", command -> {
        FieldReader fields = new FieldReader("LIST_USERS", command.ext());
        return new ListUsers(Objects.requireNonNullElse(fields.optionalText("after"), ""), fields.flag("sealed"));
    });

    @Override
    public RequestSpec<ListUsers> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("after", after)
                .put("sealed", Boolean.toString(sealed))
                .build();
    }
}
