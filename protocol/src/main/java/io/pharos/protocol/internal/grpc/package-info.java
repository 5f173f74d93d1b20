/** The requests by which a drain finds and moves gRPC clients. */
@NullMarked
package io.pharos.protocol.internal.grpc;

import org.jspecify.annotations.NullMarked;
