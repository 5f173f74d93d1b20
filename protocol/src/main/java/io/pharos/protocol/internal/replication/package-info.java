/** Requests between the replicas of a broker group. */
@NullMarked
package io.pharos.protocol.internal.replication;

import org.jspecify.annotations.NullMarked;
