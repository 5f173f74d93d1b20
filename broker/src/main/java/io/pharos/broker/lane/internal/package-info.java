/** Lanes: consumer groups that take a part of another group's messages. */
@NullMarked
package io.pharos.broker.lane.internal;

import org.jspecify.annotations.NullMarked;
