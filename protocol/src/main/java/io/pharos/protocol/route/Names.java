package io.pharos.protocol.route;

import io.pharos.protocol.frame.Quoted;
import org.jspecify.annotations.Nullable;

/**
 * Validates names and addresses. Each method returns null for a valid text. Otherwise it returns a reason for a remark,
 * which states the rule and quotes the sanitized text.
 *
 * <p>Source for topics: Apache RocketMQ's {@code TopicValidator}. Apache RocketMQ has no rule for broker and cluster
 * names, which default to the host name. The rules for those only exclude what would break a listing, a log line or a
 * path.
 */
public final class Names {
    /** The prefix of a retry topic. The consumer group's name follows. */
    public static final String RETRY = "%RETRY%";

    /** The prefix of a dead-letter topic. */
    public static final String DEAD_LETTERS = "%DLQ%";

    private static final int MAX_NAME = 127;
    private static final int MAX_DERIVED_TOPIC = 255;
    private static final int MAX_PORT = 65_535;

    private Names() {}

    /**
     * Validates a topic name from a user or client. It must have 1 to 127 letters, digits and {@code %|_-}, or up to
     * 255 for a retry or dead-letter topic.
     */
    public static @Nullable String topicProblem(String topic) {
        int max = topic.startsWith(RETRY) || topic.startsWith(DEAD_LETTERS) ? MAX_DERIVED_TOPIC : MAX_NAME;
        if (topic.isEmpty() || topic.length() > max) {
            return lengthProblem("topic", topic, max);
        }
        for (int i = 0; i < topic.length(); i++) {
            if (!isTopicChar(topic.charAt(i))) {
                return "topic " + quoted(topic) + " may only have the characters a-z A-Z 0-9 % | _ -";
            }
        }
        return null;
    }

    /**
     * Validates a topic name that a broker registers, in its topic table (103) or separately (217). The rule is more
     * lenient, because brokers create topics without validating them: topics named after the broker or its cluster,
     * possibly with a prefix or suffix, and retry topics that contain {@code +}. A host name with dots is an example.
     * Rejecting one such topic would reject the whole registration.
     */
    public static @Nullable String registeredTopicProblem(String topic) {
        return nameProblem("topic", topic, MAX_DERIVED_TOPIC);
    }

    /** Validates a broker name: not blank, at most 127 characters, no control characters or path separators. */
    public static @Nullable String brokerNameProblem(String brokerName) {
        return nameProblem("brokerName", brokerName, MAX_NAME);
    }

    /** Validates a cluster name: not blank, at most 127 characters, no control characters or path separators. */
    public static @Nullable String clusterNameProblem(String clusterName) {
        return nameProblem("clusterName", clusterName, MAX_NAME);
    }

    /**
     * Validates a {@code host:port} address. The last colon is the separator, so brackets around an IPv6 host are
     * optional. The host must have no whitespace, commas or control characters, and the port must be from 1 to 65535.
     */
    public static @Nullable String addressProblem(String address) {
        int colon = address.lastIndexOf(':');
        if (colon <= 0) {
            return "address " + quoted(address) + " must be host:port";
        }
        if (colon > MAX_DERIVED_TOPIC) {
            return "address " + quoted(address) + " must have a host of at most " + MAX_DERIVED_TOPIC + " characters";
        }
        for (int i = 0; i < colon; i++) {
            char c = address.charAt(i);
            if (c == ',') {
                return "address " + quoted(address) + " must be one host:port; semicolons separate several";
            }
            if (isUnprintable(c) || Character.isWhitespace(c) || Character.isSpaceChar(c)) {
                return "address " + quoted(address) + " must have a host without blanks and control characters";
            }
        }
        return isPort(address, colon + 1)
                ? null
                : "address " + quoted(address) + " must end in a port from 1 to " + MAX_PORT;
    }

    private static @Nullable String nameProblem(String what, String name, int max) {
        if (name.length() > max) {
            return lengthProblem(what, name, max);
        }
        if (name.isBlank()) {
            return what + " " + quoted(name) + " must not be blank";
        }
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c == '/' || c == '\\' || (isOutsidePrintableAscii(c) && isUnprintable(c))) {
                return what + " " + quoted(name) + " must not have control characters or path separators";
            }
        }
        return null;
    }

    private static String lengthProblem(String what, String name, int max) {
        return what + " " + quoted(name) + " must have 1 to " + max + " characters, not " + name.length();
    }

    private static String quoted(String text) {
        return "[" + Quoted.bounded(text) + "]";
    }

    private static boolean isTopicChar(char c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '%'
                || c == '|'
                || c == '_'
                || c == '-';
    }

    /** A fast check: only characters outside printable ASCII need the slower one. */
    private static boolean isOutsidePrintableAscii(char c) {
        return c < ' ' || c > '~';
    }

    /** Line and paragraph separators break a log line as control characters do. */
    private static boolean isUnprintable(char c) {
        return Character.isISOControl(c) || c == '\u2028' || c == '\u2029';
    }

    private static boolean isPort(String address, int from) {
        int port = 0;
        for (int i = from; i < address.length(); i++) {
            char c = address.charAt(i);
            if (c < '0' || c > '9') {
                return false;
            }
            port = port * 10 + (c - '0');
            if (port > MAX_PORT) {
                return false;
            }
        }
        return port > 0;
    }
}
