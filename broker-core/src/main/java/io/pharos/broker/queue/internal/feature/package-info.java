/** Plugs the reading of queues into a broker. */
@NullMarked
package io.pharos.broker.queue.internal.feature;

import org.jspecify.annotations.NullMarked;
