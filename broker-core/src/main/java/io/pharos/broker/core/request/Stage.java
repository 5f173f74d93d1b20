package io.pharos.broker.core.request;

/** The stages of the {@link Pipeline} between the decoding of a request and its handler, in order. */
public enum Stage {
    /** May the principal perform the request's action on its resources? */
    AUTHORIZE,
    /** Is the broker up to date for this request, and is it part of a cluster-wide change? */
    CATALOG,
    /** May the request be served now? */
    QUOTA,
    /** May this replica serve it? */
    ROLE
}
