package io.pharos.broker.admin.quota;

import io.pharos.protocol.internal.quota.Limit;

/** Whether messages are sent to the broker or delivered by it. */
enum Direction {
    IN(Limit.MESSAGES_IN, Limit.BYTES_IN),
    OUT(Limit.MESSAGES_OUT, Limit.BYTES_OUT);

    private final Limit messages;
    private final Limit bytes;

    Direction(Limit messages, Limit bytes) {
        this.messages = messages;
        this.bytes = bytes;
    }

    Limit messages() {
        return messages;
    }

    Limit bytes() {
        return bytes;
    }
}
