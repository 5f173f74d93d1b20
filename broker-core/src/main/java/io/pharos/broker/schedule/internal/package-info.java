/** The loop that runs a master's scheduled work. */
@NullMarked
package io.pharos.broker.schedule.internal;

import org.jspecify.annotations.NullMarked;
