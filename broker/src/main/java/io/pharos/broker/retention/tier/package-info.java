/**
 * Tiered storage of a broker: its replicated catalog, uploads, expiry, backups and the restore.
 *
 * <p>The catalog has these changes:
 *
 * <ul>
 *   <li>Claim: Gives the store its id, before it writes {@code owner}.
 *   <li>Intent: Announces keys before their upload. Keys of the previous intent that were not committed become
 *       tombstones.
 *   <li>Commit: Adds the packs of a window, if they are the announced ones and the window follows the previous one.
 *   <li>Commit of a backup: Adds a backup. The third newest becomes a tombstone.
 *   <li>Expire: Replaces a pack by a tombstone, and raises the minimum offsets of its queues.
 *   <li>Done: Removes tombstones whose objects are deleted.
 *   <li>Detach: Empties the catalog, and leaves the objects.
 * </ul>
 *
 * <p>A large change spans several log records, and takes effect with the last one.
 *
 * <p>These rules keep failures from losing messages:
 *
 * <ul>
 *   <li>Only a master writes, and only after its record is confirmed. A deposed master cannot get an intent, a commit
 *       or a tombstone confirmed, so the bucket needs no conditional requests.
 *   <li>A replica deletes a segment only when its own snapshot covers the commit. No crash can then undo that commit.
 *       Neither age nor a full disk overrides this; a full disk rejects sends. A slave with a full disk cannot store
 *       that commit, so it lists the packs instead: the master has committed everything before the newest pack's
 *       window. Until its catalog has caught up, that slave fails reads of the deleted part, and a forced election of
 *       it loses that part.
 *   <li>{@code tieredLocalBytes} spares the longest deduplication window, because a replica checks repeats and rebuilds
 *       lost ids from its local log.
 *   <li>Only objects with a tombstone are deleted. An outdated catalog, a copy of a data directory or a wrong URL
 *       therefore cannot delete objects that they do not know.
 *   <li>An abandoned upload is deleted twice: at once, and again after a day, because the old master's PUT may still
 *       have been on its way.
 *   <li>The owner is checked before each upload and each round of deletions. A new master also checks its
 *       {@link io.pharos.broker.retention.tier.Site}, because a copy of a data directory passes for the owner.
 *   <li>A pack expires by its topics' current retentions, so raising or lowering one also affects what is uploaded.
 *   <li>A pack stays while a message in it waits for its delay, its transaction or its retry by pop. Half messages have
 *       the longest retention of any topic, as they do without tiered storage.
 *   <li>An expired pack stays until the next backup, which no longer lists it.
 *   <li>A corrupt local record delays the upload until another replica has repaired it. Without a controller, it is
 *       left out, as it is from a local read.
 *   <li>A master whose log ends before what was uploaded detaches tiered storage. It would otherwise give new messages
 *       the offsets of uploaded ones. The objects stay for a restore.
 * </ul>
 *
 * <p>For a backup, the master captures all state at a log offset, uploads the log up to that offset, and then uploads
 * the state with the catalog. An idle broker uploads nothing.
 *
 * <p>A restore downloads the newest backup whose checksum is right into {@code restore/}, and gives the catalog a new
 * id and generation. At its first start, the broker begins an empty log at the next segment after the backup's offset,
 * resumes each queue at its end, and installs the state. The messages stay in the bucket.
 *
 * <p>A new master continues the uploads, and a new replica copies only the local part of the log.
 */
@NullMarked
package io.pharos.broker.retention.tier;

import org.jspecify.annotations.NullMarked;
