/** Plugs the second tier into a broker. */
@NullMarked
package io.pharos.broker.tier.internal.feature;

import org.jspecify.annotations.NullMarked;
