/**
 * The HTTP API, served by the broker. Each request is translated into the broker's own requests, by the classes that the
 * gRPC API uses too. Nothing outlives a request, so any broker can serve the next one.
 *
 * <p>{@code HttpConnection} reads one request at a time, and enforces the limits of size and time. {@code HttpApi} admits a
 * request by its head, before its body is read. {@code openapi.json} describes the operations.
 *
 * <p>In the memory budget, a waiting receive counts 4 KiB. Each entry of a list counts 1 KiB and three times its JSON.
 */
@NullMarked
package io.pharos.http;

import org.jspecify.annotations.NullMarked;
