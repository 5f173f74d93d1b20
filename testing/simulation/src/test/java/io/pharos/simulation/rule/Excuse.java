package io.pharos.simulation.rule;

/** Why something that a rule has seen is no fault. Each weakens a promise, so fix the product before you add one. */
public enum Excuse {
    /** The message was sent before its topic's deletion had ended. */
    TOPIC_DELETED(Row.OPERATOR_SKIP),
    /** The only disk of the message's broker group has gone back to a snapshot. */
    DISK_LOST(Row.ONE_BROKER),
    /** Two of its three replicas have lost data. */
    TWO_REPLICAS_LOST(Row.THREE_REPLICAS),
    /** Its master lost power before a flush was due. */
    NOT_FLUSHED(Row.ASYNC_FLUSH),

    /** The clock of its broker group has jumped, which delays expiry. */
    CLOCK_JUMPED(Row.EXPIRED),
    /** Its producer had reason to send it again. */
    SENT_AGAIN(Row.RESEND),
    /** The consumer that had it was killed or frozen before its commit. */
    CONSUMER_FAILED(Row.CONSUMER_FAILURE),
    /** An HTTP worker took longer than the invisible time. */
    INVISIBLE_TIME_ENDED(Row.CONSUMER_FAILURE),
    /** Its queue may have changed its consumer. */
    REBALANCED(Row.REBALANCE),
    /** Its broker group failed before the commit was safe there. */
    COMMIT_LOST(Row.LOST_COMMIT),
    /** Its broker group lost power before the offset was flushed. */
    OFFSET_NOT_FLUSHED(Row.OFFSET_FLUSH),
    /** Its broker group has gone back to a time before the commit. */
    GROUP_REWOUND(Row.REWIND),
    /** A drain of its broker group has failed. */
    DRAIN_FAILED(Row.DRAIN_HANDOVER),

    /** A queue selector does not tell the broker its key, so order per key cannot apply. */
    KEY_UNKNOWN(Row.STEADY),
    /** The earlier message had used up its attempts. */
    BECAME_DEAD_LETTER(Row.DEAD_LETTER),
    /** The operator has given up order, or has stopped the writes of a broker group that was down. */
    ORDER_GIVEN_UP(Row.ORDER_GIVEN_UP),
    /** The topic had no slots yet, or a broker group had none. */
    NO_SLOTS(Row.NO_SLOTS),
    /** An outage has changed the route of a producer that follows routes. */
    ROUTE_CHANGED_BY_OUTAGE(Row.KEYS_IN_OUTAGE),
    /** So has {@code mqadmin}, or the end of a fence. */
    ROUTE_CHANGED_BY_OTHERS(Row.OTHER_CHANGE),
    /** So has a command, while several processes followed routes or a server failed. */
    KEYS_NOT_GATHERED(Row.PHAROS_COMMAND),

    /** The broker could reach no server that knew of the revocation. */
    BROKER_UNINFORMED(Row.UNINFORMED_BROKER),
    /** The broker's own links were cut or slow, or it was frozen too briefly to notice. */
    BROKER_CUT_OFF(Row.UNINFORMED_BROKER),
    /** The operator has kept a deleted topic, or has removed the broker group that knew of the deletion. */
    TOPIC_KEPT(Row.DELETED_TOPIC),

    /** Most name servers had a fault. */
    NAME_SERVERS_DOWN(Row.NAME_SERVER_DOWN),
    /** A link of the broker group, or of a name server, was cut, slow or reset. */
    BAD_LINK(Row.NETWORK),
    /** A fault of the broker group had just begun or ended. */
    FAULT_IS_RECENT(Row.DETECTION),
    /** The broker group of the message or its key was down or full, or every writable one was. */
    GROUP_DOWN(Row.GROUP_DOWN),
    /** A fixed master stored the message without the slave that it needs. */
    SLAVE_MISSING(Row.FIXED_SLAVE_DOWN),
    /** A broker group had missed a change of the name, and those that have it were down. */
    CHANGE_MISSED(Row.GROUP_DOWN),
    /** An ordered group waited for the old queues of a broker group that was down. */
    OLD_QUEUES_DOWN(Row.GROUP_DOWN),
    /** An ordered group waited while a command moved keys. */
    KEYS_MOVING(Row.PHAROS_COMMAND),
    /** A consumer of the group had just failed. */
    CONSUMER_DOWN(Row.CONSUMER_DOWN),
    /** An ordered group, an HTTP worker or a last attempt waited for a message on which its listener failed or hung. */
    BEHIND_FAILING_MESSAGE(Row.FAILING_MESSAGE),
    /** The message was a transaction that waited for its check. */
    TRANSACTION_OPEN(Row.TRANSACTION);

    private final Row row;

    Excuse(Row row) {
        this.row = row;
    }

    public Row row() {
        return row;
    }
}
