package io.pharos.server.access;

/** The class of callers that a request is meant for. {@link Planes} assigns each request to one. */
public enum Plane {
    /** Requests of producers, consumers and read-only tools. They change nothing for other clients. */
    CLIENT,
    /** Requests between servers. */
    BROKER,
    /** Requests that change state for others. */
    OPERATOR
}
