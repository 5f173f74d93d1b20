/** The benchmark of replication, failover and regions. */
@NullMarked
package io.pharos.bench.replication;

import org.jspecify.annotations.NullMarked;
