package io.pharos.admin.internal.restart;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.extension.ListFences;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.Build;

/** Tells one start of a server from the next. */
final class Runs {
    /** The server does not respond. */
    static final String DOWN = "down";

    /** The server responds, but is a name server that does not identify its run. */
    static final String UNKNOWN = "unknown";

    private Runs() {}

    static String of(AdminClient client, Server.Role role, String address) {
        try {
            if (role != Server.Role.NAMESERVER) {
                return Long.toString(BrokerClient.at(client, address).runtime().bootMillis());
            }
            String run = client.call(address, new ListFences(), ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
                    .ext()
                    .get(Build.RUN_KEY);
            return run == null || !run.matches("[\\w-]{1,64}") ? UNKNOWN : run;
        } catch (AdminException failure) {
            return DOWN;
        }
    }

    /** Whether a server is known to run in another process. One that did not respond may only have been frozen or cut off. */
    static boolean restarted(String before, String now) {
        return !before.equals(DOWN) && !now.equals(DOWN) && !now.equals(before);
    }
}
