/** Plugs tiered storage into a broker. */
@NullMarked
package io.pharos.broker.tier.internal.feature;

import org.jspecify.annotations.NullMarked;
