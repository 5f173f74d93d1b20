/**
 * Compares a Pharos name server with Apache RocketMQ's. It starts both as separate processes with the same heap, drives
 * them in turn with one load generator, and reads their resource usage from the operating system. The generator sends
 * prepared frames over plain sockets, so that it is cheap and shares no code with either server.
 */
@NullMarked
package io.pharos.bench;

import org.jspecify.annotations.NullMarked;
