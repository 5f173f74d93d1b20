/**
 * Takes a broker out of service without losing or stranding messages.
 *
 * <p>A drain keeps all state on the servers, so it can resume anywhere. Each snapshot reads all offsets before all
 * queue ends, so it cannot miss a message that moves between queues. "Safe to stop" needs a second snapshot without new
 * messages.
 */
@NullMarked
package io.pharos.admin.internal.drain;

import org.jspecify.annotations.NullMarked;
