/** The layer that delivers messages: the ways to consume, and the rules for what a group gets. */
package io.pharos.broker.consume;
