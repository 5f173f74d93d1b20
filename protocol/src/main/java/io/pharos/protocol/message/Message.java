package io.pharos.protocol.message;

import java.nio.ByteBuffer;

/**
 * A message to be stored. Immutable except for the body, which is read from position to limit and must not change until
 * the message is stored.
 *
 * @param topic not empty
 * @param queueId 0 or more
 * @param flag the application's flag; opaque
 * @param sysFlag bits of {@link SysFlag}; the host bits are set when it is stored
 * @param bornMillis when the producer created it, by the producer's clock
 * @param bornHost the producer
 * @param reconsumeTimes the number of earlier consume attempts
 * @param preparedOffset physical offset of the half message of a committed one, else 0
 * @param properties see {@link MessageProperties}
 * @param body as stored, compressed where the flag says so
 */
public record Message(
        String topic,
        int queueId,
        int flag,
        int sysFlag,
        long bornMillis,
        Host bornHost,
        int reconsumeTimes,
        long preparedOffset,
        String properties,
        ByteBuffer body) {
    /** Returns a copy for another queue of the same topic. */
    public Message inQueue(int other) {
        return new Message(
                topic, other, flag, sysFlag, bornMillis, bornHost, reconsumeTimes, preparedOffset, properties, body);
    }
}
