/**
 * Streams the commit log from a master to its slaves.
 *
 * <p>Rare cases:
 *
 * <ul>
 *   <li>A master that is stopped waits up to 3 s for its slaves to have the whole log.
 *   <li>A slave compares the last 64 KiB of its log with the master's. It keeps retrying after
 *       {@code brokerId ... is in use}, {@code not a registered slave} and {@code the record ... is corrupt}. If the
 *       master's copy of a record is corrupt, the master sets it aside in {@code damaged/}, and the slave continues
 *       after it. A slave fetches its own corrupt records from the master again, also those that a power failure has
 *       torn.
 *   <li>Pharos slaves count as one copy per {@code brokerId}. Connections to the HA port carry no id, so a host counts
 *       as one copy for each Apache slave that is registered from it, or once if it is only in {@code haAllow}.
 *   <li>A Pharos slave uses the master's registered port on the host of {@code brokerIP2} or {@code haMasterAddress}.
 *       If the master does not respond there, the slave uses {@code brokerIP1}. In controller mode, replication always
 *       uses {@code brokerIP1}.
 * </ul>
 */
@NullMarked
package io.pharos.broker.replication.stream;

import org.jspecify.annotations.NullMarked;
