/** The command that takes over from an Apache RocketMQ master. Not public API. */
@NullMarked
package io.pharos.app.migration;

import org.jspecify.annotations.NullMarked;
