package io.pharos.broker.state.registration;

import io.pharos.protocol.broker.TopicTable;

/**
 * The state that a broker registers. Immutable.
 *
 * @param topics the topics with their own permissions. They should include Apache RocketMQ's system topics, by which
 *     Pharos name servers distinguish full registrations from partial ones
 * @param permission the broker's own {@link io.pharos.protocol.route.Permission} bits; 6 in normal service
 */
public record BrokerState(TopicTable topics, int permission) {}
