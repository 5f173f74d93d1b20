package io.pharos.server.config;

import io.pharos.protocol.frame.Quoted;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Repairs values from a configuration file. Apache RocketMQ starts despite a faulty value, so Pharos does too, with a
 * warning.
 */
final class FileValues {
    private static final Pattern COMMENT_AFTER_TEXT = Pattern.compile("(^|\\s)(#|//\\s)");
    private static final Pattern COMMENT_AFTER_TYPED_VALUE = Pattern.compile("#|//|;");

    /** Guessing these would open the server to the wrong peers, or hide it from the right ones. */
    private static final Set<ConfigKey<?>> NEVER_GUESSED = Set.of(
            ServerKeys.LISTEN_PORT,
            ServerKeys.METRICS_PORT,
            ServerKeys.CLIENT_SIGNED,
            ServerKeys.BROKER_SIGNED,
            ServerKeys.OPERATOR_SIGNED);

    /** The defaults of these broker keys could delete messages early, skip flushes or accept unwanted writes. */
    private static final Set<String> NO_FALLBACK =
            Set.of("fileReservedTime", "flushDiskType", "brokerRole", "brokerPermission");

    private FileValues() {}

    /**
     * Returns the value to parse, which can still be invalid for a key that is never guessed; null to skip the entry.
     */
    static @Nullable String repair(ConfigKey<?> key, String written, Consumer<String> warn) {
        if (key.isSecret()) {
            return written;
        }
        String value = withoutComment(key, written, warn).trim();
        if (key.isText() && value.matches("([\"']).*\\1")) {
            warn.accept("the quotes are part of the value; properties files need none");
        }
        if (key.use() == ConfigKey.Use.PLACE
                || NEVER_GUESSED.contains(key)
                || key.name().equals("controllerRaftTls")) {
            return value;
        }
        try {
            return key.parse(value).toString();
        } catch (IllegalArgumentException invalid) {
            String nearest = key.nearestValid(value);
            // A negative number often means "unlimited", the opposite of the nearest bound.
            if (NO_FALLBACK.contains(key.name()) && !value.isEmpty() && (nearest == null || value.startsWith("-"))) {
                return value;
            }
            warn.accept("[" + Quoted.bounded(value) + "] is not " + key.range() + "; using "
                    + (nearest == null ? "the default, " + key.defaultValue() : nearest));
            return nearest;
        }
    }

    private static String withoutComment(ConfigKey<?> key, String value, Consumer<String> warn) {
        Matcher comment = (key.isText() ? COMMENT_AFTER_TEXT : COMMENT_AFTER_TYPED_VALUE).matcher(value);
        if (!comment.find()) {
            return value;
        }
        // Apache RocketMQ keeps the comment, so existing data and routes use the whole text as their path or name.
        boolean keep = key.isPath() || key.name().endsWith("Name");
        String used = (keep ? value : value.substring(0, comment.start())).trim();
        warn.accept("a comment needs a line of its own; the value is read as [" + Quoted.bounded(used) + "]");
        return used;
    }
}
