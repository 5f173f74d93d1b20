/**
 * A broker group in two regions: standby replicas, and the change of the active region.
 *
 * <p>Each region's controllers know only its own replicas. In the standby region the group has no master and no sync
 * state set, so no ordinary election happens there. {@code Region} decides from the other replicas' reports whether a
 * replica is a standby, and its heartbeats tell {@code RegionChange} in the controller. {@code RegionSimulationTest}
 * runs both under faults, with these rules:
 *
 * <ol>
 *   <li>A region takes only the term after the other region's, so the two never share a term. The latest term wins.
 *   <li>The master stops accepting writes before it appends the seal. Every later master of that term applies the log
 *       before it serves, finds the seal, and writes nothing.
 *   <li>Standbys get only confirmed records, so a standby that has the seal has every acknowledged message. Its
 *       controllers then elect it.
 *   <li>A standby follows no master whose epoch is before that of its own last record.
 *   <li>A replica saves the messages of its tail before it truncates its log for a later term.
 * </ol>
 *
 * <p>Rare cases:
 *
 * <ul>
 *   <li>A topic that only the old region has deleted gets its queues back, for which the replica reads its log once.
 *   <li>Deduplication also drops a saved message that was sent again in a new transaction with the same idempotency
 *       key, unless that was rolled back. While it is undecided, the message is refused.
 *   <li>After a promotion, a consumer that starts in a queue without a stored offset begins at its configured position,
 *       as in a new group.
 * </ul>
 */
@NullMarked
package io.pharos.broker.replication.mirror;

import org.jspecify.annotations.NullMarked;
