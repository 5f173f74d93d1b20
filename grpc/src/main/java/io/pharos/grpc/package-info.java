/**
 * The gRPC API of RocketMQ 5, served by the broker. Each call is translated into the broker's own requests.
 *
 * <p>Acknowledgements that arrive together share a log record and a socket write. Most SDKs pause for a second when a
 * response fills a push consumer's cache, which {@code PushWindow} avoids.
 *
 * <p>The broker works around these bugs of the SDKs:
 *
 * <ul>
 *   <li>C++: It ignores an exponential retry policy. The broker sends a list of delays.
 *   <li>C#: Its settings name no language. The broker reads the language from the call's headers.
 *   <li>Java up to 5.0.7, Node.js, Python: A closing push consumer unregisters, and then processes what it has
 *       prefetched. If the group has keys, order or lite topics, the broker lets the consumer prefetch only the work of 10 s or
 *       of two calls, but at least 32 messages. After the close, it leaves them with the consumer for twice the time
 *       that they take at its recent pace: at least 30 s, and at most 5 minutes.
 *   <li>Rust: A push consumer repeats a refused acknowledgement for ever. The broker responds {@code OK}, as for
 *       Python.
 *   <li>Go: A push consumer goes on with an ordered batch while a failed message waits for its retry. The broker
 *       delivers one message of a queue or lite topic at a time.
 *   <li>Node.js: It misses settings that arrive before its routes. The broker repeats them.
 *   <li>Node.js: It ignores a retry policy with listed delays. The broker sends an exponential one, from the first
 *       delay to the longest.
 *   <li>Node.js: A push consumer that stops just after its start goes on receiving, and fails every message. The broker
 *       refuses its receives. Any push consumer's failures count only after its first heartbeat, within 10 seconds.
 *   <li>Node.js: A stopped consumer may go on reconnecting. The broker removes it from its group after 30 seconds
 *       without a heartbeat.
 *   <li>Node.js up to 1.0.8: It takes the seconds of a retry policy for milliseconds. The broker sends milliseconds.
 *   <li>Node.js up to 1.0.8: Its producer keeps a topic's first route. A drain waits for the restart of a producer that
 *       would fail.
 *   <li>Node.js: A command of more than 4 MiB breaks its telemetry stream. The broker gives such a transaction check to
 *       another producer.
 *   <li>Python: It ignores an exponential retry policy, and fractions of a second. The broker sends a list of delays,
 *       rounded up to seconds.
 *   <li>Python: A push consumer loses a cache slot for each receipt handle that is refused. The broker responds
 *       {@code OK}, and says in the status text that the delivery has ended.
 *   <li>Python: A push consumer has too few threads to wait for all its topics. The broker ends a wait when another
 *       topic of that consumer has a message.
 * </ul>
 */
@NullMarked
package io.pharos.grpc;

import org.jspecify.annotations.NullMarked;
