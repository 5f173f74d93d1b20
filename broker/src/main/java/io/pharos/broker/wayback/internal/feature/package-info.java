/** The way back to Apache RocketMQ. Not public API. */
@NullMarked
package io.pharos.broker.wayback.internal.feature;

import org.jspecify.annotations.NullMarked;
