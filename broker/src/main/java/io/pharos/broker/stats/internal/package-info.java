/** Counters behind the broker metrics. Not public API. */
@NullMarked
package io.pharos.broker.stats.internal;

import org.jspecify.annotations.NullMarked;
