package io.pharos.protocol.internal.order;

/** The part of a route by which the producers of a topic choose their queues. The names are stored. */
public enum RouteUse {
    /** All of them take the list in {@code orderTopicConf} as it is, as Apache RocketMQ's Java client does. */
    ORDER_CONF,

    /** Some do not. The client for Go ignores that list, and Apache RocketMQ's proxy sorts it and drops its repeats. */
    QUEUES_ONLY
}
