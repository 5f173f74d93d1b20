/**
 * Tests with the released brokers, clients and tools. Each test class starts its processes in its own
 * {@link io.pharos.interop.peer.Lab} and compares a Pharos name server with Apache RocketMQ's.
 */
@NullMarked
package io.pharos.interop;

import org.jspecify.annotations.NullMarked;
