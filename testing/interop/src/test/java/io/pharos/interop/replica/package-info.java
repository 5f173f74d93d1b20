/** Replication and failover with real processes: kills, freezes and network partitions under load. */
@NullMarked
package io.pharos.interop.replica;

import org.jspecify.annotations.NullMarked;
