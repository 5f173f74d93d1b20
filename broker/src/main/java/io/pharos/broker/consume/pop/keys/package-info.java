/** The turns of keys, as data structures without queues or leases. */
@NullMarked
package io.pharos.broker.consume.pop.keys;

import org.jspecify.annotations.NullMarked;
