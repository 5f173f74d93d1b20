package io.pharos.protocol.internal.refusal;

import io.pharos.protocol.frame.ResponseCode;
import org.jspecify.annotations.Nullable;

/**
 * The only class that interprets the text of a response. Apache RocketMQ and released versions of Pharos state these causes in no
 * other way, so the phrases are part of the protocol. A new cause gets a {@link RefusalCause} instead.
 */
public final class KnownRemarks {
    private KnownRemarks() {}

    static @Nullable RefusalCause causeOf(int code, String remark) {
        if (code != ResponseCode.NO_PERMISSION) {
            return null;
        } else if (remark.contains("has no permission to access")) {
            return RefusalCause.MISSING_RIGHT;
        }
        return remark.startsWith("User:") || remark.startsWith("username ") || remark.startsWith("check signature ")
                ? RefusalCause.UNAUTHENTICATED
                : null;
    }

    /** Whether a send was refused for its delivery time. Apache RocketMQ has one remark for all faults of a timer. */
    public static boolean isIllegalTimer(int code, @Nullable String text) {
        return code == ResponseCode.MESSAGE_ILLEGAL && String.valueOf(text).contains("timer");
    }

    /** Whether a read was refused because the broker or the topic is closed, and not because of the reader. */
    public static boolean isClosedForReads(@Nullable String text) {
        return String.valueOf(text).contains("pulling message is forbidden");
    }

    /** Whether a broker of Apache RocketMQ only authenticates, and so has no table of rights. */
    public static boolean lacksAclTable(String text) {
        return text.contains("authorizationMetadataProvider is not configured");
    }

    /** Whether a broker has denied a user because it lacks the key of the stored secrets. */
    public static boolean isUnreadableSecret(String text) {
        return text.contains("has a secret that this broker cannot decrypt");
    }

    /** Whether a broker's registration problem is a refusal of its store, which names its own remedy. */
    public static boolean hasStoreRemedy(String text) {
        return text.contains("pharos undrain") || text.contains("empty directory");
    }

    /** Whether one of a broker's findings about a consumer group is that its members share a client id. */
    public static boolean isDuplicateClientId(String finding) {
        return finding.startsWith("client id");
    }

    /** Whether such a finding is about one queue. */
    public static boolean isAboutQueue(String finding) {
        return finding.startsWith("queue[");
    }

    /** Whether two such findings are about the same queue. */
    public static boolean isAboutSameQueue(String finding, String other) {
        return finding.startsWith(other.substring(0, other.indexOf("] was ") + 1));
    }
}
