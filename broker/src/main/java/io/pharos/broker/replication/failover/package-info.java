/**
 * A replica whose role the controller decides.
 *
 * <p>These are the failover rules. {@code FailoverSimulationTest} loses messages or state if any of rules 2 to 5, 8 or
 * 9 is left out.
 *
 * <ol>
 *   <li>The <i>confirm offset</i> is the lowest offset that the sync state set has reported, once all members have the
 *       epoch's first record.
 *   <li>Only the controller changes the set. While a change is undecided, the master waits for the old and the new
 *       members. A refusal also raises the set's epoch, so that a delayed copy of the proposal cannot succeed.
 *   <li>The set never falls below the minimum, not at an election either.
 *   <li>A replica joins when it has the confirm offset and the epoch's first record. A restart since then voids the
 *       proposal.
 *   <li>A member that crashed or found corruption is <i>unsure</i> until it meets rule 4 again. The controller elects a
 *       sure member. If there is none, it deposes the master, waits for reports from the minimum number of members, and
 *       takes the log with the latest epoch and the highest end.
 *   <li>A master that restarts is no longer the master. A replica that knows an epoch acknowledges nothing to an older
 *       master.
 *   <li>A slave truncates only to the end of the last epoch that it shares with the master. If they share none, it
 *       stops, unless an operator has elected a replica of an older group of that name. An unsure slave also truncates
 *       at a corrupt record and fetches it again, unless it has been the master since.
 *   <li>A log without records has no epoch. A master that lacks the start of the log first passes its end on, and then
 *       resigns. A replica becomes unsure before it gives up its log for a new copy.
 *   <li>State follows the log. A slave whose state is newer than its log, or incomplete, copies the master's and
 *       applies every record after that snapshot. A master in that condition makes all slaves copy its state, so that
 *       the replicas agree.
 * </ol>
 *
 * <p>A replica does not start as a fixed master while its group has a master. Otherwise it drops its epochs, so that a
 * later return to the group reports a diverged log and truncates nothing.
 */
@NullMarked
package io.pharos.broker.replication.failover;

import org.jspecify.annotations.NullMarked;
