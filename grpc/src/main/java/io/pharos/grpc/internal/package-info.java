/**
 * The gRPC API of RocketMQ 5, served by the broker. Each call is translated into the broker's own requests.
 *
 * <p>Acknowledgements that arrive together share a log record and a socket write. Most SDKs pause for a second when a
 * response fills a push consumer's cache, which {@code PushWindow} avoids.
 */
@NullMarked
package io.pharos.grpc.internal;

import org.jspecify.annotations.NullMarked;
