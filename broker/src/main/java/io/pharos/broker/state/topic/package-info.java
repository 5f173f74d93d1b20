/**
 * The topics of the broker, kept in Apache RocketMQ's {@code topics.json}.
 *
 * <p>Topics in {@code ORDER_TOPIC_CONFIG} are marked as ordered. As in Apache RocketMQ 5.x, other topics keep their
 * mark; 4.9 clears it.
 */
@NullMarked
package io.pharos.broker.state.topic;

import org.jspecify.annotations.NullMarked;
