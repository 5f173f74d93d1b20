/** The way back to Apache RocketMQ. Not public API. */
@NullMarked
package io.pharos.broker.admin.wayback;

import org.jspecify.annotations.NullMarked;
