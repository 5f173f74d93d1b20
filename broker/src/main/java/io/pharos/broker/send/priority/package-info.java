/**
 * Message priorities.
 *
 * <p>A resent dead letter, and a retry that Apache RocketMQ has left in a store, are delivered after all priorities.
 */
@NullMarked
package io.pharos.broker.send.priority;

import org.jspecify.annotations.NullMarked;
