package io.pharos.admin.internal.rpc;

import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.extension.ListFences;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.GetControllerMetadata;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import io.pharos.protocol.internal.view.OwnView;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.route.KvTable;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Queries each server's release before the first request to it, and refuses Pharos before 1.5. Thread-safe. */
final class SupportedServers {
    private final Set<String> accepted = ConcurrentHashMap.newKeySet();

    /**
     * Throws {@link UnsupportedServerException} if the server is too old. It accepts Apache RocketMQ, and a server that denies
     * the query. A controller is not queried, because it runs in a name server.
     *
     * @param next the request that the caller is about to send
     * @param isListed whether the address is one of the caller's name servers
     */
    void check(String address, Request next, boolean isListed, Function<Request, Command> send) {
        if (accepted.contains(address)) {
            return;
        }
        if (isListed || next instanceof GetBrokerClusterInfo || next instanceof ListFences) {
            checkNameServer(address, send);
        } else if (!(next instanceof GetControllerMetadata)) {
            checkBroker(address, send);
        }
        accepted.add(address);
    }

    private static void checkNameServer(String address, Function<Request, Command> send) {
        Command response = new SilentNameServers().call(address, new ListFences(), send);
        if (response.code() == ResponseCode.SUCCESS
                && !Build.from(response.ext()::get).isSupported()) {
            throw new UnsupportedServerException("name server " + address);
        }
    }

    /** The own view needs no right on the cluster, so that the query causes no denial. It has the level, but no version. */
    private static void checkBroker(String address, Function<Request, Command> send) {
        Command response = send.apply(new OwnView(new GetBrokerRuntimeInfo(), OwnView.Purpose.CHANGE));
        if (response.code() != ResponseCode.SUCCESS) {
            return;
        }
        Map<String, String> stats =
                AdminClient.decode(address, response.body(), KvTable::decode).table();
        if (stats.containsKey(RuntimeKeys.ENFORCED_PERMISSION)
                && Build.parseLevel(stats.get(Build.LEVEL_KEY)) < Build.OLDEST_SUPPORTED_LEVEL) {
            throw new UnsupportedServerException("broker " + address);
        }
    }
}
