/** The connected clients: producers, and consumer groups with their members, subscriptions and locks. */
@NullMarked
package io.pharos.broker.client;

import org.jspecify.annotations.NullMarked;
