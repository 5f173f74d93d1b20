/** Plugs message traces into a broker. */
@NullMarked
package io.pharos.broker.trace.internal.feature;

import org.jspecify.annotations.NullMarked;
