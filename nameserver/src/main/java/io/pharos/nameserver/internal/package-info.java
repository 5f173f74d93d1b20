/**
 * Types that the name server's packages share. They can change in any release.
 *
 * <p>{@code RosterStore} has an entry for each broker group, which peers merge by timestamp. {@code Membership} checks
 * each changed registration against it.
 *
 * <p>The store identifies a group, and the name is a label. Each directory has a random id. {@code Renames} moves the
 * entry of a known store to its new name, or refuses a clone while the original runs. The controller does the same by a
 * replica's token ({@code GroupRenames}).
 *
 * <p>Only the roster knows that a group had another store. {@code StoreSuccession} compares each master with the last
 * one: by the directory's id with fixed roles, and by the log's first epoch under a controller. A change gets an id,
 * which the master records as a break, once for all name servers. Its first pulls and commits wait up to 2 s for that
 * response ({@code StoreChangeFeature}).
 */
@NullMarked
package io.pharos.nameserver.internal;

import org.jspecify.annotations.NullMarked;
