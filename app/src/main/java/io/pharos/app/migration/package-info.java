/** The command that takes over from an Apache RocketMQ master. */
@NullMarked
package io.pharos.app.migration;

import org.jspecify.annotations.NullMarked;
