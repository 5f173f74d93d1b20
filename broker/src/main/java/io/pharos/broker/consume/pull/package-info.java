/**
 * Serves pulls, either at once or by long polling.
 *
 * <p>{@code OFFSET_MOVED_EVENT}, which {@code startMonitoring} reads, stays empty as in 5.x. 4.9 writes to it with
 * response 21.
 */
@NullMarked
package io.pharos.broker.consume.pull;

import org.jspecify.annotations.NullMarked;
