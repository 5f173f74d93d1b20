/**
 * Pop consumption. A delivered message has a lease until it is acknowledged. When the lease expires, the message is
 * delivered again from its place in the queue. {@code PopState} holds the confirmed leases, and changes only by log records.
 */
@NullMarked
package io.pharos.broker.pop.internal;

import org.jspecify.annotations.NullMarked;
