package io.pharos.broker.config;

/**
 * The broker's identity in registrations and reports. Immutable.
 *
 * @param cluster the cluster name; not blank
 * @param name the broker name, which all replicas of a broker group share; not blank
 * @param address the {@code host:port} that clients connect to
 */
public record BrokerIdentity(String cluster, String name, String address) {}
