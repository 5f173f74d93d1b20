/** Timers with names: their properties, their requests, and how a caller combines the responses of all broker groups. */
@NullMarked
package io.pharos.protocol.internal.timer;

import org.jspecify.annotations.NullMarked;
