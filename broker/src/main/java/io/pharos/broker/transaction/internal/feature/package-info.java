/** Plugs transactions into a broker. */
@NullMarked
package io.pharos.broker.transaction.internal.feature;

import org.jspecify.annotations.NullMarked;
