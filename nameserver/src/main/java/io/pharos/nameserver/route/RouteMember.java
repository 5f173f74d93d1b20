package io.pharos.nameserver.route;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One broker of a group, as published. Deeply immutable.
 *
 * @param id 0 is the master
 * @param address {@code host:port}
 * @param haServerAddress the replication address; may be empty
 * @param filterServers usually empty
 * @param zone the registered zone; null if there is none
 * @param enableActingMaster the registered flag; false for brokers before 5.0
 * @param restored whether the broker comes from the route snapshot and has not registered since startup
 */
public record RouteMember(
        long id,
        String address,
        String haServerAddress,
        List<String> filterServers,
        @Nullable String zone,
        boolean enableActingMaster,
        boolean restored) {
    /** Copies the filter servers. */
    public RouteMember {
        filterServers = List.copyOf(filterServers);
    }
}
