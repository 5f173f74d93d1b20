package io.pharos.admin;

import java.time.Duration;
import java.util.Optional;

/**
 * A key of a group with {@code key.max.inflight}, and its oldest unacknowledged message. Immutable.
 *
 * @param key the value of the group's {@code key.property}
 * @param topic the topic that stores the message, which may be the group's retry topic
 * @param broker the {@code brokerName} of the broker group that stores it
 * @param messageId the message's id
 * @param age the time since it was stored
 * @param attempts how often it was delivered
 * @param holder the client id of the member that has received it last, if the broker knows it
 * @param waiting the number of the key's later messages that the broker has seen
 */
public record BlockedKey(
        String key,
        String topic,
        String broker,
        String messageId,
        Duration age,
        int attempts,
        Optional<String> holder,
        long waiting) {}
