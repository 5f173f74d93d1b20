/**
 * Tests a broker with Apache RocketMQ's clients and tools. Every test runs against the broker of
 * {@link io.pharos.interop.peer.Broker.Kind#subject}, so it can also be run against Apache RocketMQ.
 */
@NullMarked
package io.pharos.interop.broker;

import org.jspecify.annotations.NullMarked;
