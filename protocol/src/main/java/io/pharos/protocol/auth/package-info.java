/** Request signatures, compatible with Apache RocketMQ's clients, brokers and tools. */
@NullMarked
package io.pharos.protocol.auth;

import org.jspecify.annotations.NullMarked;
