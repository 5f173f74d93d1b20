package io.pharos.broker.admin.handler;

import org.jspecify.annotations.Nullable;

/**
 * Explains the requests of Apache RocketMQ's tools and peers that this broker does not support, and what to do instead.
 * Tools show the text; clients continue without the feature. Source of the codes: {@code RequestCode} of Apache
 * RocketMQ 5.5.0 and 4.9.7.
 */
public final class Unsupported {

    private Unsupported() {}

    /** Returns why a request is not supported and what to do instead; null if its code has no explanation. */
    public static @Nullable String reason(int code) {
        String reason = ofMessages(code);
        return reason == null ? ofServers(code) : reason;
    }

    private static @Nullable String ofMessages(int code) {
        return switch (code) {
            case 60, 61, 5001 ->
                "this broker has no timer wheel: it keeps timed messages in files of its own, which its slaves derive from the commit log";
            case 200_056 -> "there is only one pop implementation here, so there is nothing to roll back";
            case 200_072 -> "a broker does not serve this request for lite topics";
            case 513 -> "there are no static topics here; give the topic queues on each broker, by updateTopic";
            default -> null;
        };
    }

    private static @Nullable String ofServers(int code) {
        return switch (code) {
            case 50, 51, 52, 53, 54 ->
                "ACL 1.0 files are not changed over the network; edit plain_acl.yml, which is reloaded, or use 'pharos acl import'";
            case 354, 355 -> "there is no RocksDB here; consume queues and tables are plain files";
            case 902, 903 -> "broker containers are not supported; start and stop each as a process of its own";
            case 906, 908 -> "a slave never acts as the master here; use enableControllerMode=true for failover";
            case 1008 -> "roles come from a Pharos controller only; see enableControllerInNamesrv";
            case 2004 -> "reading ahead is left to the operating system";
            default -> null;
        };
    }
}
