package io.pharos.admin.internal.doctor;

/** A fault in the cluster. {@code subject} is the server, topic or group that has it. */
public record Finding(Check check, String subject, String problem, String remedy) {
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
        LEFT_TOPIC
    }
}
