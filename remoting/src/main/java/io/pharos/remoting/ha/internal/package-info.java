/** The sockets of Apache RocketMQ's classic replication protocol. */
@NullMarked
package io.pharos.remoting.ha.internal;

import org.jspecify.annotations.NullMarked;
