/**
 * Transactional messages: half messages, decisions and transaction checks.
 *
 * <p>Rare cases:
 *
 * <ul>
 *   <li>If the broker cannot store a decision at once, for example because its disk is full, it keeps trying. If it
 *       stops first, the next master checks the transaction.
 *   <li>A delay on a transactional message starts at the commit. The Java clients do not send that combination.
 *   <li>If several transactions of one ordering key are due for a check, the broker checks each only after the older
 *       ones have a decision or {@code transactionCheckMax} checks.
 * </ul>
 */
@NullMarked
package io.pharos.broker.send.transaction;

import org.jspecify.annotations.NullMarked;
