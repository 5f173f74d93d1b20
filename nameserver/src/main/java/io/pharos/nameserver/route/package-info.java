/**
 * The route state machine of the name server. A single writer applies events sequentially. The state of each topic and
 * broker group is an immutable value that is replaced on change, so a reader needs only one reference. This package
 * uses no sockets, and time is passed in as a value.
 *
 * <p>Failure detection. {@code BrokerFailureDetector} scans all brokers twice a second. A late scan means that the
 * server was paused, so it extends all deadlines.
 *
 * <p>Unchanged registrations only extend a deadline. The body is compared with the previous one, except for
 * {@code mappingDataVersion}, where 5.x brokers put the current time. A changed body is decoded on a pool, in order per
 * connection, and applied as a difference. The pool thread waits for the writer, so the pool's bound also covers
 * decoded bodies.
 *
 * <p>Brokers share equal runs of topics in their stored bodies ({@code KnownBody}), to save heap.
 *
 * <p>Route responses are cached. {@code RouteResponses} keeps encoded bytes per topic and JSON dialect, up to a size
 * limit. An entry is valid while the topic's value is the same object. That value therefore holds every input of the
 * response, including settings, and each replacement raises its revision.
 *
 * <p>Permissions are derived, not stored. {@code RouteDecision} applies fences, missing masters and acting masters to
 * what the brokers registered. {@code RouteResponses} encodes the decision and {@code Explainer} describes it, so the
 * two agree.
 *
 * <p>Rare cases:
 *
 * <ul>
 *   <li>Unlike in Apache RocketMQ, a late unregistration, close or expiry affects
 *       only its own connection or an older one. A registration on an older connection gets code 1. Requests 322 and
 *       904 on a new connection bind that one. If a connection with two brokers closes, both are removed. An address
 *       that loses its broker id loses its liveness entry. The smallest id sets the zone and the acting master of a
 *       broker group. Static mappings are removed with their topic.
 *   <li>A compressed registration is detected by its first byte, even with {@code compressed=false}. It keeps
 *       attributes that contain a space, and an unknown filter type.
 *   <li>A zone-filtered route has the requested JSON dialect, where Apache RocketMQ's is always non-standard. A query
 *       without a topic gets an error that names the missing field, instead of code 17.
 *   <li>A broker that is restored from the snapshot must register, and the response to 322 tells it to. Request 905 is
 *       sent asynchronously, so a dead slave delays nothing.
 *   <li>Unlike Apache RocketMQ, the name server applies changed topics with the same data version, and accepts a first
 *       registration with exactly one topic. A lower {@code stateVersion}, a null wrapper or missing fields reject a
 *       registration whole. It skips a topic with an invalid name or queue count with a warning, and meanwhile removes
 *       none of that broker's topics.
 *   <li>A copied name server knows production's brokers from its saved routes. Commands therefore wait up to 35 s for
 *       such a broker to register, unless it is down.
 *   <li>Registration bodies are cached in an eighth of the heap, and further ones are decoded every time. The cause of
 *       a removal is remembered for the last 1,000 deleted topics, and for 1,000 whose broker has left.
 *   <li>An unregistration is applied before its response, and is ignored if it names another broker id. The unit topic
 *       lists (311 to 313) consider all brokers of a topic, where Apache RocketMQ takes an arbitrary one.
 * </ul>
 */
@NullMarked
package io.pharos.nameserver.route;

import org.jspecify.annotations.NullMarked;
