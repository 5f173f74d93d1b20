/** Plugs deduplication into a broker. */
@NullMarked
package io.pharos.broker.dedup.internal.feature;

import org.jspecify.annotations.NullMarked;
