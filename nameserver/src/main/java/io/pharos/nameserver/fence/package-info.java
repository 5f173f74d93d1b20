/**
 * Write fences that operators set. They are independent of broker registrations, persisted before they are
 * acknowledged, and exchanged with peer name servers. The last writer wins.
 *
 * <p>Fences merge by timestamp. {@code FenceStore} keeps the last record per key, including lifted ones, so there is no
 * election. Timestamps come from a hybrid logical clock ({@code FenceClock}) with no bound on skew. A bound would drop
 * a fast clock's changes, or leave one that a slow clock could never override.
 */
@NullMarked
package io.pharos.nameserver.fence;

import org.jspecify.annotations.NullMarked;
