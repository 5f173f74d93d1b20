/** Consumer offsets as replication sees them. */
@NullMarked
package io.pharos.broker.offset.internal;

import org.jspecify.annotations.NullMarked;
