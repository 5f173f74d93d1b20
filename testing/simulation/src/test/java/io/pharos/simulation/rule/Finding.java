package io.pharos.simulation.rule;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A broken rule.
 *
 * @param subject the client or server that shows it
 * @param detail one example, with its times
 */
public record Finding(Kind kind, String subject, String detail) {
    /** What has gone wrong, with the rows of the guarantees that forbid it. */
    public enum Kind {
        LOST(
                Row.ONE_BROKER,
                Row.THREE_REPLICAS,
                Row.ASYNC_MASTER,
                Row.SYNC_FLUSH,
                Row.ASYNC_FLUSH,
                Row.TRANSACTION,
                Row.HELD),
        EXPIRED_EARLY(Row.EXPIRED),
        EXPIRED_DELIVERED(Row.EXPIRED),
        NOT_REPLICATED(Row.THREE_REPLICAS, Row.SYNC_MASTER),
        UNCOMMITTED_DELIVERED(Row.TRANSACTION),
        STORED_TWICE(Row.RESEND, Row.TRANSACTION),
        REPEATED(Row.CONSUMER_FAILURE, Row.REBALANCE, Row.LOST_COMMIT, Row.OFFSET_FLUSH, Row.REWIND),
        ENDED_TIMER_ARRIVED(Row.NAMED_TIMER),
        TIMER_ARRIVED_TWICE(Row.NAMED_TIMER),
        TIMER_LOST(Row.NAMED_TIMER),
        WRONG_ATTEMPTS(Row.RETRY),
        EARLY_RETRY(Row.RETRY),
        OUT_OF_ORDER(
                Row.STEADY, Row.PHAROS_COMMAND, Row.OTHER_CHANGE, Row.KEYS_IN_OUTAGE, Row.NO_SLOTS, Row.DEAD_LETTER),
        WRONG_ANNOUNCEMENT(Row.PHAROS_COMMAND),
        REVOKED_USER_ADMITTED(Row.REVOKED, Row.DELETED_TOPIC, Row.UNINFORMED_BROKER),
        DELETED_MESSAGE_DELIVERED(Row.DELETED_TOPIC),
        NEEDLESS_DECISION(Row.DELETED_TOPIC),
        SEND_FAILED(
                Row.ONE_WAY,
                Row.NAME_SERVER_DOWN,
                Row.REPLICA_DOWN,
                Row.FIXED_SLAVE_DOWN,
                Row.GROUP_DOWN,
                Row.DETECTION,
                Row.PLANNED),
        DELIVERY_DELAYED(
                Row.CONTROLLERS_DOWN,
                Row.FIXED_MASTER_DOWN,
                Row.GROUP_DOWN,
                Row.FULL_DISK,
                Row.NETWORK,
                Row.CONSUMER_DOWN,
                Row.FAILING_MESSAGE),
        GROUP_HELD(Row.PHAROS_COMMAND, Row.OTHER_CHANGE),
        LIMIT_EXCEEDED(Row.PHAROS_COMMAND),
        CHANGE_FAILED(Row.NAME_SERVER_DOWN, Row.FIXED_MASTER_DOWN, Row.GROUP_DOWN),
        REPEAT_FAILED(Row.REPAIRED),
        IDLE_GROUP(Row.REPAIRED),
        UNEVEN_QUEUES(Row.REPAIRED),
        NOT_RECOVERED(Row.REPAIRED),
        DOCTOR_MISSED_OUTAGE(Row.DETECTION),
        THREAD_DIED(Row.REPAIRED);

        private final String rows;

        Kind(Row... rows) {
            this.rows = Stream.of(rows).map(Row::toString).collect(Collectors.joining(", "));
        }

        boolean checks(Row row) {
            return List.of(rows.split(", ", -1)).contains(row.toString());
        }
    }

    @SuppressWarnings("AnnotateFormatMethod") // Error Prone would take the subject for the format.
    static Finding of(Kind kind, String subject, String format, Object... arguments) {
        return new Finding(kind, subject, String.format(Locale.ROOT, format, arguments));
    }

    /** What two runs must share to count as showing one fault. */
    public String signature() {
        return kind + " " + subject;
    }

    @Override
    public String toString() {
        return signature() + ": " + detail + " [" + kind.rows + "]";
    }
}
