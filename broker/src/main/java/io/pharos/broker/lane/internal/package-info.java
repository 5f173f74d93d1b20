/**
 * Lanes: consumer groups that take a part of another group's messages.
 *
 * <p>A {@code Period} is the range of the log in which a lane was open in a topic. From the periods, {@code Ownership}
 * gives each message one owner. Reads, lag, traces and {@code HandBacks} all ask it. A read waits at a message whose
 * owner is undecided, or whose key an earlier owner has not finished.
 */
@NullMarked
package io.pharos.broker.lane.internal;

import org.jspecify.annotations.NullMarked;
