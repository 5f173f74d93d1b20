package io.pharos.admin.internal.doctor;

import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.protocol.internal.refusal.KnownRemarks;
import org.jspecify.annotations.Nullable;

/**
 * A fault in the cluster.
 *
 * @param subject the server, topic or group that has it
 * @param group the consumer group that it concerns; null if none
 * @param topic the topic that it concerns; null if none, or several
 */
public record Finding(
        Check check,
        String subject,
        String problem,
        String remedy,
        @Nullable String group,
        @Nullable String topic) {
    /** The check that found it. */
    public enum Check {
        UNREACHABLE,
        ADVERTISED_ADDRESS,
        NAME_SERVERS_DISAGREE,
        STOP_WRITE,
        DISK,
        STORAGE,
        DUPLICATE_CLIENT_ID,
        MIXED_SUBSCRIPTIONS,
        STUCK_QUEUE,
        NO_MASTER,
        GROUP_DOWN,
        REPLICATION,
        SYNC_STATE_SET,
        CONTROLLER,
        QUOTAS_DIFFER,
        ACCESS,
        NOT_CHECKED,
        MIRROR,
        DRIFT,
        DUPLICATE_BROKER,
        LEFT_TOPIC,
        LANE,
        KEY_ORDER,
        STORE_REPLACED,
        NO_PROGRESS,
        PAUSED_GROUP,
        POP_MODE,
        UNORDERED_GROUP,
        LIMIT,
        UNREAD_AT_RISK,
        DEAD_LETTERS,
        OLD_RELEASE
    }

    /** A finding that concerns no single group or topic. */
    public Finding(Check check, String subject, String problem, String remedy) {
        this(check, subject, problem, remedy, null, null);
    }

    static Finding ofGroup(Check check, String group, String problem, String remedy) {
        return new Finding(check, group, problem, remedy, group, null);
    }

    Finding inTopic(@Nullable String name) {
        return new Finding(check, subject, problem, remedy, group, name);
    }

    static Finding of(Outcome failure, Check check, String remedy) {
        return failure.isDenial()
                ? denied(failure.target(), failure.detail())
                : new Finding(check, failure.target(), failure.detail(), remedy);
    }

    static Finding notChecked(Outcome failure) {
        return of(failure, Check.NOT_CHECKED, "fix the cause and run 'pharos doctor' again");
    }

    /** A server that denies the caller is running, so the remedies for a dead one would do harm. */
    static Finding denied(String subject, String denial) {
        if (KnownRemarks.isUnreadableSecret(denial)) {
            // The caller's credential may be right, and other stored users fail in the same way.
            return new Finding(
                    Check.NOT_CHECKED,
                    subject,
                    denial,
                    "restart it with the userKeyFile of its group; during a rotation, name the other key in otherUserKeyFile");
        }
        return new Finding(
                Check.NOT_CHECKED,
                subject,
                denial,
                "the server is running; give --credentials of a user with Get,List on *, and use a host of its allow lists");
    }
}
