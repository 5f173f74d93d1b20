/** Plugs pop consumption into a broker. */
@NullMarked
package io.pharos.broker.pop.internal.feature;

import org.jspecify.annotations.NullMarked;
