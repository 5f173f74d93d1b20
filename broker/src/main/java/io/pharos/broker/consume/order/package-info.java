/**
 * Keeps the order of keys that move between queues and broker groups.
 *
 * <p>The masters of a topic exchange their slots ({@code SlotExchange}), and move them to where the keys belong ({@code MoveMachine}).
 * Pharos's producers and gRPC are redirected at once ({@code SendGate}). The others follow the route, which lists the queues with slots.
 *
 * <p>Each master records the ends of its queues at a move ({@code Cut}). A group that reads in order stops at the cut of a queue that
 * has got keys ({@code OrderedQueues}), until it has finished the queues that they came from ({@code Barriers}).
 */
@NullMarked
package io.pharos.broker.consume.order;

import org.jspecify.annotations.NullMarked;
