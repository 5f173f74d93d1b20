/** Connects lanes to the broker. */
@NullMarked
package io.pharos.broker.lane.internal.feature;

import org.jspecify.annotations.NullMarked;
