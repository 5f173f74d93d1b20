package io.pharos.broker.send.transaction;

import io.pharos.broker.core.message.TransactionFormat;

/** How a transaction ends. */
enum Decision {
    COMMIT("committed"),
    ROLLBACK("rolled back"),

    /** No producer decided in time. The message goes to {@link TransactionFormat#DISCARD_TOPIC}, and can still be decided. */
    DISCARD("discarded");

    private final String participle;

    Decision(String participle) {
        this.participle = participle;
    }

    String participle() {
        return participle;
    }
}
