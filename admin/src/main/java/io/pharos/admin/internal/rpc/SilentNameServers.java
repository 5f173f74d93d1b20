package io.pharos.admin.internal.rpc;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Responds in place of Apache RocketMQ 4's name server, which sends nothing for a request that it does not know. Thread-safe. */
final class SilentNameServers {
    /** The ordinal of 5.0.0-SNAPSHOT. Source: its {@code MQVersion}. */
    private static final int VERSION_5 = 412;

    /** The highest code that such a name server knows, ADD_WRITE_PERM_OF_BROKER. */
    private static final int LAST_CODE = 327;

    /** By address. Each response renews it, because a name server may be replaced. */
    private final Map<String, Boolean> isSilent = new ConcurrentHashMap<>();

    /** Sends a request to a name server, unless it would not respond. */
    Command call(String address, Request request, Function<Request, Command> send) {
        if (request.spec().code() > LAST_CODE && isSilent.getOrDefault(address, true)) {
            Command probe = call(address, new GetBrokerClusterInfo(), send);
            if (isVersion4(probe)) {
                return new Command(
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        probe.language(),
                        probe.version(),
                        probe.opaque(),
                        probe.flags(),
                        "Apache RocketMQ 4 has no such request",
                        ExtFields.EMPTY,
                        Command.NO_BODY);
            }
        }
        Command response = send.apply(request);
        isSilent.put(address, isVersion4(response));
        return response;
    }

    private static boolean isVersion4(Command response) {
        return response.version() > 0 && response.version() < VERSION_5;
    }
}
