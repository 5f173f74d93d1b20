/**
 * Lite topics: many ordered channels within one parent topic.
 *
 * <p>A send marks its record ({@code Origin.LITE}), and each replica gives the confirmed record the next offset of its
 * name. {@code NameTable} keeps only a name's last entry on the heap. The entries are in one append-only
 * {@code LiteIndex} per parent, where each points back to earlier ones of its name. An entry holds a queue offset of
 * the parent, so retention and tiered storage apply without knowing of names.
 *
 * <p>Cursors, leases, subscriptions and expiry are conditional changes ({@code LiteChange}), as in pop.
 */
@NullMarked
package io.pharos.broker.lite.internal;

import org.jspecify.annotations.NullMarked;
