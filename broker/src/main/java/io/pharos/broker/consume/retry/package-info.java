/** A group's retries and dead letters, however it consumes. */
@NullMarked
package io.pharos.broker.consume.retry;

import org.jspecify.annotations.NullMarked;
