/** Users and their rights: Apache RocketMQ's ACL 2.0 requests, and the extensions. */
@NullMarked
package io.pharos.protocol.internal.access;

import org.jspecify.annotations.NullMarked;
