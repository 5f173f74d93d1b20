package io.pharos.client.error;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.ResponseCode;
import org.jspecify.annotations.Nullable;

/** A broker responded with an error code. */
public final class BrokerException extends PharosException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_REMARK_CHARS = 500;

    private final int code;

    /** Creates the exception from a broker's address, and the code and remark of its response. */
    public BrokerException(String address, int code, @Nullable String remark) {
        super(
                "broker " + Quoted.bounded(address) + " responded with code " + code + printable(remark)
                        + remedy(code, remark),
                null);
        this.code = code;
    }

    /** The response code; see {@link ResponseCode}. */
    public int code() {
        return code;
    }

    private static String printable(@Nullable String remark) {
        return remark == null
                ? ""
                : ": "
                        + remark.substring(0, Math.min(remark.length(), MAX_REMARK_CHARS))
                                .replaceAll("\\p{Cc}", " ");
    }

    private static String remedy(int code, @Nullable String remark) {
        return switch (code) {
            case ResponseCode.FLUSH_DISK_TIMEOUT, ResponseCode.FLUSH_SLAVE_TIMEOUT, ResponseCode.SLAVE_NOT_AVAILABLE ->
                "; the message is stored but not yet flushed or replicated. Check the broker's disk and slaves";
            case ResponseCode.NO_PERMISSION -> "; check the credentials and the permissions of topic, group and broker";
            case ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST -> "; create the group with 'pharos group create'";
            // A Pharos broker names a specific remedy after a semicolon.
            case ResponseCode.MESSAGE_ILLEGAL ->
                remark != null && remark.contains("; ") ? "" : "; change the message or the broker's limits";
            default -> "";
        };
    }
}
