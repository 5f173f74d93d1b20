package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.route.Permission;
import java.util.Locale;

/** Permission bits as text. */
public final class Permissions {
    private Permissions() {}

    public static boolean canRead(int permission) {
        return (permission & Permission.READ) != 0;
    }

    public static boolean canWrite(int permission) {
        return (permission & Permission.WRITE) != 0;
    }

    /** {@code rw}, {@code r}, {@code w} or {@code none}. */
    public static String format(int permission) {
        String text = (canRead(permission) ? "r" : "") + (canWrite(permission) ? "w" : "");
        return text.isEmpty() ? "none" : text;
    }

    /** Parses the result of {@link #format}, or Apache RocketMQ's number. */
    public static int parse(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "rw", "6" -> Permission.READ | Permission.WRITE;
            case "r", "4" -> Permission.READ;
            case "w", "2" -> Permission.WRITE;
            case "none", "0" -> 0;
            default ->
                throw AdminException.invalid("permission '" + Quoted.bounded(text) + "' must be rw, r, w or none");
        };
    }
}
