package io.pharos.broker.send.producer;

import io.pharos.broker.send.delay.WaitingRoom;
import io.pharos.protocol.message.Host;

/**
 * The broker settings that sends need. Immutable.
 *
 * @param cluster the broker's cluster
 * @param region the region shown in traces
 * @param traceOn whether tracing is enabled
 * @param host this broker's address in message IDs
 * @param waiting the delay topic mapping
 */
public record SendSettings(String cluster, String region, boolean traceOn, Host host, WaitingRoom waiting) {}
