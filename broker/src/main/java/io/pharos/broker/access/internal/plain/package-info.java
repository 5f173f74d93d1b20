/** Apache RocketMQ's ACL 1.0 files. */
@NullMarked
package io.pharos.broker.access.internal.plain;

import org.jspecify.annotations.NullMarked;
