/**
 * Lite topics: many ordered channels within one parent topic.
 *
 * <p>A send marks its record ({@code Origin.LITE}), and each replica gives the confirmed record the next offset of its
 * name. {@code NameTable} keeps only a name's last entry on the heap. The entries are in one append-only
 * {@code LiteIndex} per parent, where each points back to earlier ones of its name. An entry holds a queue offset of
 * the parent, so retention and tiered storage apply without knowing of names.
 *
 * <p>Cursors, leases, subscriptions and expiry are conditional changes ({@code LiteChange}), as in pop.
 *
 * <p>Rare cases:
 *
 * <ul>
 *   <li>If a broker was down when an exclusive name changed its subscriber, it switches once the previous subscriber
 *       has unsubscribed or has been silent for 45 s.
 *   <li>Purged and expired messages leave the lag in about 10 s. Beyond 1,000 backlogs of names in a parent, they may
 *       count until their name's next delivery.
 *   <li>Moving the offset ends the current delivery, so its holder may still be working when the next one starts.
 *   <li>A late acknowledgement counts unless the name was delivered again.
 *   <li>A failed delivery counts as a retry only for the first unacknowledged message of a name. The messages after it
 *       keep their retries.
 * </ul>
 */
@NullMarked
package io.pharos.broker.consume.lite;

import org.jspecify.annotations.NullMarked;
