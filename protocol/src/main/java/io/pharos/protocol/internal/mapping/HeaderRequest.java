package io.pharos.protocol.internal.mapping;

import io.pharos.protocol.frame.ExtFields;

/** A request record whose components are its header fields. Its spec comes from {@link HeaderMapper#spec}. */
public interface HeaderRequest extends DeclaredRequest {
    @Override
    default ExtFields toExt() {
        return HeaderMapper.encode(this);
    }
}
