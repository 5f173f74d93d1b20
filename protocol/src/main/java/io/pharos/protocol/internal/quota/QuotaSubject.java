package io.pharos.protocol.internal.quota;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.Names;
import java.util.Locale;

/** The user or topic that a quota applies to. The constructor throws {@link RequestFailed} for an invalid name. */
public record QuotaSubject(Kind kind, String name) implements Comparable<QuotaSubject> {
    private static final int MAX_NAME_CHARS = 255;

    /** Its limits apply to each user that has no value of its own for them. */
    public static final QuotaSubject DEFAULT_USER = new QuotaSubject(Kind.USER, "*");

    /** The kinds of subjects. */
    public enum Kind {
        USER,
        TOPIC;

        public String key() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Throws {@link RequestFailed} for an unknown key. */
        public static Kind of(String key) {
            return switch (key) {
                case "user" -> USER;
                case "topic" -> TOPIC;
                default -> throw invalid("unknown kind of quota [" + Quoted.bounded(key) + "]; use user or topic");
            };
        }
    }

    public QuotaSubject {
        String problem = kind == Kind.TOPIC ? Names.topicProblem(name) : null;
        if (problem != null) {
            throw invalid(problem);
        }
        if (name.isBlank() || name.length() > MAX_NAME_CHARS) {
            throw invalid("the name of a quota's user must have 1 to " + MAX_NAME_CHARS + " characters");
        }
    }

    public static QuotaSubject user(String name) {
        return new QuotaSubject(Kind.USER, name);
    }

    public static QuotaSubject topic(String name) {
        return new QuotaSubject(Kind.TOPIC, name);
    }

    static RequestFailed invalid(String problem) {
        return new RequestFailed(ResponseCode.INVALID_PARAMETER, problem);
    }

    @Override
    public int compareTo(QuotaSubject other) {
        return kind == other.kind ? name.compareTo(other.name) : kind.compareTo(other.kind);
    }

    @Override
    public String toString() {
        return equals(DEFAULT_USER) ? "the default user" : kind.key() + " " + name;
    }
}
