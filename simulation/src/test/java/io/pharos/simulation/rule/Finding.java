package io.pharos.simulation.rule;

import java.util.Locale;

/**
 * A broken rule.
 *
 * @param subject the client or server that shows it
 * @param detail one example, with its times
 */
public record Finding(Kind kind, String subject, String detail) {
    /** What has gone wrong, in the order of the five rules. */
    public enum Kind {
        LOST,
        OUT_OF_ORDER,
        WRONG_ANNOUNCEMENT,
        REVOKED_USER_ADMITTED,
        DELETED_MESSAGE_DELIVERED,
        NEEDLESS_DECISION,
        SEND_FAILED,
        DELIVERY_DELAYED,
        GROUP_HELD,
        LIMIT_EXCEEDED,
        IDLE_GROUP,
        UNEVEN_QUEUES,
        NOT_RECOVERED,
        DOCTOR_MISSED_OUTAGE,
        THREAD_DIED
    }

    static Finding of(Kind kind, String subject, String format, Object... arguments) {
        return new Finding(kind, subject, String.format(Locale.ROOT, format, arguments));
    }

    /** What two runs must share to count as showing one fault. */
    public String signature() {
        return kind + " " + subject;
    }

    @Override
    public String toString() {
        return signature() + ": " + detail;
    }
}
