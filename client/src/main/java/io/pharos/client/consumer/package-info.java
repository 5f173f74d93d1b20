/** Consuming: rebalancing, prefetching, delivery and offsets. */
@NullMarked
package io.pharos.client.consumer;

import org.jspecify.annotations.NullMarked;
