package io.pharos.spring;

import io.pharos.client.ClientBuilder;

/** A bean that changes the client's settings after the properties have been applied, for example to add tracing. */
@FunctionalInterface
public interface PharosClientCustomizer {
    /** Called once, before the default client is created. */
    void customize(ClientBuilder builder);

    /** Called before the client of each name in {@code pharos.connections.*} is created. */
    default void customize(String connection, ClientBuilder builder) {}
}
