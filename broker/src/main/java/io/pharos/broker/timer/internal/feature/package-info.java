/** Plugs timed messages into a broker. */
@NullMarked
package io.pharos.broker.timer.internal.feature;

import org.jspecify.annotations.NullMarked;
