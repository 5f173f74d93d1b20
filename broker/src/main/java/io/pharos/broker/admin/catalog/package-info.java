/**
 * The catalog of cluster-wide changes.
 *
 * <p>A command sends its ordinary requests to each running master, with one stamp. A master that accepts such a request
 * records the fields that it sets ({@code ChangeRecorder}). Every master pulls the entries that it lacks from the others
 * ({@code CatalogExchange}), repeats them through its own handlers, and only then stores them ({@code PendingEntries}). A
 * group's catalog therefore has exactly the changes that it has applied, and a later local change stays.
 *
 * <p>Rare cases:
 *
 * <ul>
 *   <li>A returning group expires no message of a topic whose change it lacks, and none at all while it lacks a change
 *       of {@code fileReservedTime}. If it starts without a name server, it expires none at all for up to 10 minutes.
 *   <li>If {@code mqadmin} or {@code --broker} has changed a run-time setting on the other groups, a returning group
 *       gets their present value, but for {@code fileReservedTime} never a lower one than a cluster-wide command has
 *       set.
 *   <li>The catalog stores no secret. A group that catches up gets a user's current secret from another group,
 *       encrypted.
 *   <li>A slave counts the messages that it copies as served, so it waits for a decision too if it takes over. It does
 *       not count timed and transactional messages before they reach their queue.
 *   <li>Messages that arrive in the seconds before a broker notices that it is cut off count as sent before the
 *       deletion.
 * </ul>
 */
@NullMarked
package io.pharos.broker.admin.catalog;

import org.jspecify.annotations.NullMarked;
