/**
 * Receives from a whole topic, at any broker.
 *
 * <p>A receive never waits in a pop. It pops without a wait from the broker groups that may have messages. The waiting
 * receives of one subscription share a {@code TopicWatch}, which keeps one notification request at each master and
 * wakes one receive for each response. So nothing is leased to a receive that another group has served, and the
 * requests between brokers do not grow with the number of idle consumers.
 *
 * <p>In {@code DIRECT} mode, a read-only broker gives gRPC push consumers no messages of other broker groups, so its
 * stop after a drain holds up no key.
 *
 * <p>A message of 1 MiB or more is delivered in a response of its own. Smaller messages of a cancelled call, or of a
 * push consumer's lost response, return at once, and the attempt is not counted.
 */
@NullMarked
package io.pharos.broker.frontend.receive;

import org.jspecify.annotations.NullMarked;
