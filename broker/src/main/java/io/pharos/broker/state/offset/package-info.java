/**
 * Stores, replicates, resets and reports the consumer offsets. Whether a pull or a commit may use an offset is decided
 * in {@code position}, and the progress of pops is in {@code consume.pop}.
 */
@NullMarked
package io.pharos.broker.state.offset;

import org.jspecify.annotations.NullMarked;
