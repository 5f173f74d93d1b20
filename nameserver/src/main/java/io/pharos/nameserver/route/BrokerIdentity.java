package io.pharos.nameserver.route;

import io.pharos.protocol.frame.Quoted;

/**
 * The identity that a broker registers.
 *
 * @param cluster the cluster name
 * @param brokerName the name of the broker group
 * @param brokerId 0 is the master
 * @param address the {@code host:port} that clients connect to
 */
public record BrokerIdentity(String cluster, String brokerName, long brokerId, String address) {

    /** Formats the identity for remarks and log lines. Remote text is truncated. */
    String shown() {
        return "broker[" + Quoted.bounded(brokerName) + "] id " + brokerId + " at " + Quoted.bounded(address)
                + " of cluster[" + Quoted.bounded(cluster) + "]";
    }
}
