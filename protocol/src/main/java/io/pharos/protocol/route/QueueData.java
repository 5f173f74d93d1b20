package io.pharos.protocol.route;

/**
 * A topic's queues on one broker group, as they appear in a route.
 *
 * @param brokerName name of the group
 * @param readQueues the number of queues to consume from
 * @param writeQueues the number of queues to send to
 * @param permission bits of {@link Permission}
 * @param sysFlag as in {@link TopicConfig}
 */
public record QueueData(String brokerName, int readQueues, int writeQueues, int permission, int sysFlag) {}
