/** The retry policy of a consumer group. */
@NullMarked
package io.pharos.protocol.internal.retry;

import org.jspecify.annotations.NullMarked;
