package io.pharos.protocol.internal.mapping;

import io.pharos.protocol.frame.ExtFields;

/** A record whose components are the header fields of a request or a response. */
public interface HeaderFields {
    default ExtFields toExt() {
        return HeaderMapper.encode(this);
    }
}
