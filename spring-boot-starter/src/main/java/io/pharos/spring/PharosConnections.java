package io.pharos.spring;

import io.pharos.admin.PharosAdmin;
import io.pharos.client.PharosClient;
import java.util.Set;

/**
 * The clients of the connections in {@code pharos.connections.*}. The empty name is the default connection. Thread-safe. An
 * unknown name causes an {@link IllegalArgumentException}. The starter closes what it returns.
 */
public interface PharosConnections {
    /** The names of all connections, sorted. The first is empty. */
    Set<String> names();

    /** A template with the settings of {@code pharos.producer.*}. Only that of the default connection has transactions. */
    PharosTemplate template(String name);

    /** The client of a connection. */
    PharosClient client(String name);

    /** The admin of a connection. It does not apply the namespace to names. */
    PharosAdmin admin(String name);
}
