/** A group's retries and dead letters, however it consumes. */
@NullMarked
package io.pharos.broker.retry.internal;

import org.jspecify.annotations.NullMarked;
