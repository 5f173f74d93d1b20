/**
 * The name server's key-value store, mainly used for order configuration. A change is durable before it is
 * acknowledged. The file has Apache RocketMQ's format, so either server can read the other's file.
 */
@NullMarked
package io.pharos.nameserver.kv;

import org.jspecify.annotations.NullMarked;
