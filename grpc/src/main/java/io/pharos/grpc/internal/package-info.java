/** The gRPC API of RocketMQ 5, served by the broker. Each call is translated into the broker's own requests. */
@NullMarked
package io.pharos.grpc.internal;

import org.jspecify.annotations.NullMarked;
