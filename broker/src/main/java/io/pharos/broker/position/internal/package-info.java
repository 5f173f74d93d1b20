/** Consumer positions, the history of the log that they refer to, and the rules for pulls and commits. */
@NullMarked
package io.pharos.broker.position.internal;

import org.jspecify.annotations.NullMarked;
