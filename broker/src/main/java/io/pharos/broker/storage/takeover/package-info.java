/** Checks a store that Apache RocketMQ wrote, and imports its state. */
@NullMarked
package io.pharos.broker.storage.takeover;

import org.jspecify.annotations.NullMarked;
