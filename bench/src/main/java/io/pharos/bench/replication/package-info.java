/**
 * The benchmark of replication, failover and regions.
 *
 * <p>Run {@code ./bench/run replication --works two_copies --warm-up 30}, and {@code ./bench/run replication --works
 * failover,three_copies --no-peers}.
 *
 * <p>All replicas, name servers and the generator share the two cores. Pharos runs on its default heap. The sends are
 * those of the broker benchmark, after a warm-up. Three copies and failover use controller mode with three controllers,
 * {@code allAckInSyncStateSet=true} and {@code minInSyncReplicas=2}. A fault hits only the master's broker process.
 *
 * <p>Apache's client learns of a new master when it polls its routes, so it needs up to 30 s longer.
 *
 * <p>Run {@code ./bench/run replication --works regions --rounds 3 --seconds 3 --warm-up 6}.
 *
 * <p>Each region has a name server and two replicas, on the default heap. A relay adds 100 ms to each round trip
 * between brokers of different regions. Name servers and clients are not delayed, so real switches take some round
 * trips longer.
 *
 * <p>All six servers and the relay share two cores. If a slave falls out of sync, the run ends with code 14; lower
 * {@code --region-rate} then.
 */
@NullMarked
package io.pharos.bench.replication;

import org.jspecify.annotations.NullMarked;
