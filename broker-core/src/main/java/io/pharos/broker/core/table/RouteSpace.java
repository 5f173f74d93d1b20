package io.pharos.broker.core.table;

import io.pharos.protocol.internal.registration.RouteUsage;

/** The name servers' capacity for topics, which all brokers share. */
@FunctionalInterface
public interface RouteSpace {
    RouteSpace UNKNOWN = () -> RouteUsage.UNKNOWN;

    /** That of the fullest name server, with this broker's latest topics. Does not block. */
    RouteUsage usage();
}
