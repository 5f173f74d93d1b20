/** The parts of the send path that transactions and timers share. */
@NullMarked
package io.pharos.broker.send.internal;

import org.jspecify.annotations.NullMarked;
