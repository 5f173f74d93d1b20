/** The files, in Apache RocketMQ's format, that hold a broker's durable tables. */
@NullMarked
package io.pharos.broker.core.table;

import org.jspecify.annotations.NullMarked;
