package io.pharos.remoting.internal;

import org.jspecify.annotations.Nullable;

/** A connection that may come through a proxy. Address lists apply to that proxy too, so a refusal must be able to name it. */
public interface ProxyAware {
    /** The address of the socket's other end, without the port; null unless a PROXY protocol header has named a source. */
    @Nullable
    String proxyHost();
}
