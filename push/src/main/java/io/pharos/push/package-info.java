/**
 * Delivers the messages of consumer groups to URLs, for {@code pharos push}. It stores nothing: leases, order, retries and
 * dead letters are those of a pop listener, so any number of instances can share a group.
 *
 * <p>{@code Pusher} has a {@code TargetRunner} for each target, which starts a {@code Delivery} and replaces it when the
 * target or its group changes. A delivery has its own listener threads, connections and timer, so targets cannot delay each
 * other. Each thread makes one blocking request through {@code Endpoint}. {@code CircuitBreaker} has all rules on whether a
 * failure is the message's or the endpoint's.
 *
 * <p>A target pops nothing while its open requests exceed its equal share of an eighth of the heap.
 */
@NullMarked
package io.pharos.push;

import org.jspecify.annotations.NullMarked;
