/** The subscription groups of the broker, kept in Apache RocketMQ's {@code subscriptionGroup.json}. */
@NullMarked
package io.pharos.broker.state.group;

import org.jspecify.annotations.NullMarked;
