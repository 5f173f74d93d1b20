package io.pharos.interop.agent;

import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.remoting.RPCHook;

/** Signs the requests of a remoting client if the system properties {@code access.key} and {@code secret.key} are set. */
final class Signing {
    private Signing() {}

    static RPCHook hook() {
        String user = System.getProperty("access.key");
        return user == null
                ? null
                : new AclClientRPCHook(new SessionCredentials(user, System.getProperty("secret.key")));
    }
}
