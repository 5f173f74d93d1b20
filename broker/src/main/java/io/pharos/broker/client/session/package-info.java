/**
 * The connected clients: producers, and consumer groups with their members, subscriptions and locks.
 *
 * <p>Unlike in Apache RocketMQ, a member is not lost by an abbreviated heartbeat: its last full one applies, also on a
 * new connection, until the requested full one arrives. If the queues change during a heartbeat with
 * {@code useHeartbeatV2}, a full one is requested, and pulls resume within a minute. The late close of an old
 * connection affects only that connection.
 *
 * <p>Heartbeats may give enums by ordinal, as C++ does, or in any letter case. A whole heartbeat is rejected if no
 * valid group remains, it has over 100 faults, or it exceeds a limit. A group's first heartbeat waits up to 2 s for its
 * retry topic to be registered.
 */
@NullMarked
package io.pharos.broker.client.session;

import org.jspecify.annotations.NullMarked;
