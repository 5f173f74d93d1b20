/** Keeping messages until they are consumed. A hold is derived from a topic's attributes and its groups' offsets, so it has no state of its own,
 * and each replica applies it to its own log. */
@NullMarked
package io.pharos.broker.retention.hold;

import org.jspecify.annotations.NullMarked;
