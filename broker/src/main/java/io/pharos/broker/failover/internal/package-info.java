/** A replica whose role the controller decides. */
@NullMarked
package io.pharos.broker.failover.internal;

import org.jspecify.annotations.NullMarked;
