package io.pharos.bench.steady;

import java.net.URI;
import java.util.List;

/**
 * The running servers of a system, which have the benchmark's topic.
 *
 * @param pids the first is the broker that the clients use
 * @param metrics what a monitoring system would fetch
 */
record Servers(Client client, String address, List<Long> pids, List<URI> metrics) {
    static final String TOPIC = "steady";
    static final int QUEUES = 16;
}
