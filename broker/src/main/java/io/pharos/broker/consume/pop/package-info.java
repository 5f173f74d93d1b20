/**
 * Pop consumption. A delivered message has a lease until it is acknowledged. When the lease expires, the message is
 * delivered again from its place in the queue. {@code PopState} holds the confirmed leases, and changes only by log records.
 *
 * <p>Each change is conditional, such as "move the cursor if it is at 7", so a lost or concurrent change cannot give a
 * message two holders. {@code PopLog} keeps one record in flight and batches the changes that arrive meanwhile.
 *
 * <p>Keys are derived. The state only adds the offsets that pops have passed over. A master's {@code PendingKeys} reads
 * the unfinished messages in the order of the log, and {@code KeyTurns} admits the first ones of each key. A run adds
 * the next ones, as ordinary leases: a master that does not know the run admits them one at a time. A broadcast
 * gives each client an <i>instance</i>, which has the cursors and leases that a group has.
 *
 * <p>A request costs far more than a message in it, so Pharos's client sends few: bulk pops, and batches of
 * acknowledgements ({@code AckBatcher}), which the next pop can carry.
 *
 * <p>Rare cases:
 *
 * <ul>
 *   <li>If a push consumer sends back a message that pops have retried, those retries can count too.
 *   <li>A dead letter lacks the broker's own properties if all would exceed 32,767 bytes.
 *   <li>Unlike in Apache RocketMQ, the poll time counts from the request's arrival and not from the client's clock, and
 *       a notification may report a message that the filter then skips.
 *   <li>An ordered pop that repeats the attempt id of a lost response gets the same messages at once.
 * </ul>
 */
@NullMarked
package io.pharos.broker.consume.pop;

import org.jspecify.annotations.NullMarked;
