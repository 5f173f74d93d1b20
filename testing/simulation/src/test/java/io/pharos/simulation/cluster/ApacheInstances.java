package io.pharos.simulation.cluster;

import java.util.UUID;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.impl.MQClientManager;

/** Apache RocketMQ's clients with one instance name share their threads and connections in a JVM. */
public final class ApacheInstances {
    private ApacheInstances() {}

    /** Gives a client an instance of its own. The name follows from the seed, so an earlier run may have left one behind. */
    public static void nameAnew(ClientConfig client, String prefix) {
        client.setInstanceName(prefix + "-" + UUID.randomUUID());
        MQClientManager.getInstance().removeClientFactory(client.buildMQClientId());
    }
}
