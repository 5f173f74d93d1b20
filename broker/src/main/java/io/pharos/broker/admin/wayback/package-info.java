/** The way back to Apache RocketMQ. */
@NullMarked
package io.pharos.broker.admin.wayback;

import org.jspecify.annotations.NullMarked;
