/**
 * Stores the messages that producers send and that consumers send back.
 *
 * <p>The messages of a batch get the checks and the properties of single sends, including {@code MSG_REGION},
 * {@code TRACE_ON} and {@code CLUSTER}, where Apache RocketMQ stores them unchanged. A batch with invalid lengths is
 * rejected whole, and one with {@code DELAY} gets code 13. A received message that is sent again loses
 * {@code INNER_MULTI_DISPATCH}, {@code INNER_MULTI_QUEUE_OFFSET} and the properties of its earlier delivery:
 * {@code POP_CK}, {@code 1ST_POP_TIME}, {@code RETRY_TOPIC}, {@code ORIGIN_MESSAGE_ID}, {@code REAL_TOPIC} and
 * {@code REAL_QID}. Retry and dead letter topics keep the last five.
 */
@NullMarked
package io.pharos.broker.send.producer;

import org.jspecify.annotations.NullMarked;
