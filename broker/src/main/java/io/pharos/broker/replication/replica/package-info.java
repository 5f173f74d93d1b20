/** Plugs a replica's role into a broker: a fixed one, or the one that a controller assigns. */
@NullMarked
package io.pharos.broker.replication.replica;

import org.jspecify.annotations.NullMarked;
