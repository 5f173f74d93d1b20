/** Pop and the gRPC API with Apache RocketMQ's released clients and proxy. */
@NullMarked
package io.pharos.interop.grpc;

import org.jspecify.annotations.NullMarked;
