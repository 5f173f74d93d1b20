/** The topics of the broker, kept in Apache RocketMQ's {@code topics.json}. */
@NullMarked
package io.pharos.broker.topic;

import org.jspecify.annotations.NullMarked;
