/** Tiered storage of a broker: its replicated catalog, uploads, expiry, backups and the restore. */
@NullMarked
package io.pharos.broker.tier.internal;

import org.jspecify.annotations.NullMarked;
