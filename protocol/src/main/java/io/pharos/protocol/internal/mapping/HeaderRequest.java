package io.pharos.protocol.internal.mapping;

import io.pharos.protocol.frame.ExtFields;

/** A request record whose components are its header fields. Its spec comes from {@link HeaderMapper#spec}. */
public interface HeaderRequest extends DeclaredRequest, HeaderFields {
    @Override
    default ExtFields toExt() {
        return HeaderFields.super.toExt();
    }
}
