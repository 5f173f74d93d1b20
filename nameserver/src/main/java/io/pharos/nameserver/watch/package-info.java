/**
 * Route watch: pushes route changes to the clients that subscribed to them.
 *
 * <p>Watchers have dirty marks, not queues. {@code RouteWatch} marks changed topics and pushes their current state,
 * encoded once for all equal subscriptions. A subscription is added before its first state is read, and a change is
 * published before its watchers are looked up. No change can fall between the two.
 */
@NullMarked
package io.pharos.nameserver.watch;

import org.jspecify.annotations.NullMarked;
