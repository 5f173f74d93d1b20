/** Plugs pulls into a broker, and connects them to its clients, offsets and statistics. */
@NullMarked
package io.pharos.broker.consumer.internal.feature;

import org.jspecify.annotations.NullMarked;
