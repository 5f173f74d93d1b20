/** The check of a store that Apache RocketMQ wrote. Not public API. */
@NullMarked
package io.pharos.broker.storage.takeover;

import org.jspecify.annotations.NullMarked;
