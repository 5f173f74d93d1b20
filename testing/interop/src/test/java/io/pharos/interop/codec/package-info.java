/**
 * Compares the Pharos codecs with Apache RocketMQ's in one process: each side must decode what the other encodes, for
 * generated values. Each property class pairs a Pharos type with its Apache RocketMQ counterpart.
 */
@NullMarked
package io.pharos.interop.codec;

import org.jspecify.annotations.NullMarked;
