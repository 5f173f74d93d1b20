package io.pharos.nameserver.route;

import java.util.function.BooleanSupplier;

/**
 * The connection that an event arrived on. A connection accepted later has a higher id, which distinguishes late events
 * of an older connection from events of the current one.
 *
 * @param connectionId positive
 * @param open whether the connection is still open; called on the writer's thread. If it returns false,
 *     {@link Routes#connectionClosed} must be called or must have been called
 */
public record EventSource(long connectionId, BooleanSupplier open) {}
