/**
 * Quotas of users and topics: their replicated table, and the throttling that enforces them.
 *
 * <p>Rare cases:
 *
 * <ul>
 *   <li>One-way sends that a slave relays count toward the rate, but are not slowed down.
 *   <li>Quotas survive restarts and failovers, and a new master starts with full bursts. A slave counts its own pulls
 *       and connections.
 *   <li>A message or response that exceeds the burst passes, and the following requests wait longer. Messages that a
 *       filter skips are not cold reads.
 * </ul>
 */
@NullMarked
package io.pharos.broker.admin.quota;

import org.jspecify.annotations.NullMarked;
