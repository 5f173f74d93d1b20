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
 */
@NullMarked
package io.pharos.nameserver.route;

import org.jspecify.annotations.NullMarked;
