/** Plugs statistics into a broker. */
@NullMarked
package io.pharos.broker.stats.internal.feature;

import org.jspecify.annotations.NullMarked;
