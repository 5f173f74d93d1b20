package io.pharos.protocol.internal.mapping;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/** A request whose spec is the public constant {@code SPEC} of its class. */
public interface DeclaredRequest extends Request {
    @Override
    default RequestSpec<?> spec() {
        return HeaderMapper.SPECS.get(getClass());
    }
}
