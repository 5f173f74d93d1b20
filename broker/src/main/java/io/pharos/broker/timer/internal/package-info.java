/** Timed messages: their storage on disk, delivery and recall. */
@NullMarked
package io.pharos.broker.timer.internal;

import org.jspecify.annotations.NullMarked;
