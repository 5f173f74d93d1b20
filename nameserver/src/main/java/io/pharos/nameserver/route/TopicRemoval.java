package io.pharos.nameserver.route;

/**
 * Records that a topic was removed from a broker group's routes.
 *
 * @param topic the topic name
 * @param cluster the group's cluster
 * @param brokerName the group's name
 * @param why the reason for the removal
 * @param atNanos the monotonic time of the removal
 */
record TopicRemoval(String topic, String cluster, String brokerName, RemovalReason why, long atNanos) {

    /**
     * Records that the last member of a group was removed, and with it all of the group's topics.
     *
     * @param brokerName the group's name
     * @param topics the number of topics that the group had
     * @param why the reason why the last member was removed
     * @param atNanos the monotonic time of the removal
     */
    record Group(String brokerName, int topics, RemovalReason why, long atNanos) {}
}
