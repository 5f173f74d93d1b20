/** The loop that runs a master's scheduled work. */
@NullMarked
package io.pharos.broker.core.schedule;

import org.jspecify.annotations.NullMarked;
