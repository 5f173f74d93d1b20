/** The trace records that Apache RocketMQ's clients write and its tools read. */
@NullMarked
package io.pharos.protocol.internal.trace;

import org.jspecify.annotations.NullMarked;
