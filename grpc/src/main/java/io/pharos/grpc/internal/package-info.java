/**
 * The gRPC API of RocketMQ 5, served by the broker. Each call is translated into the broker's own requests.
 *
 * <p>Acknowledgements that arrive together share a log record and a socket write. Most SDKs pause for a second when a
 * response fills a push consumer's cache, which {@code PushWindow} avoids.
 *
 * <p>A receive never waits in a pop. It pops without a wait from the broker groups that may have messages. The waiting
 * receives of one subscription share a {@code TopicWatch}, which keeps one notification request at each master and
 * wakes one receive for each response. So nothing is leased to a receive that another group has served, and the
 * requests between brokers do not grow with the number of idle consumers.
 */
@NullMarked
package io.pharos.grpc.internal;

import org.jspecify.annotations.NullMarked;
