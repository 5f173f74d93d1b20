/** The turns of keys, as data structures without queues or leases. */
@NullMarked
package io.pharos.broker.pop.internal.keys;

import org.jspecify.annotations.NullMarked;
