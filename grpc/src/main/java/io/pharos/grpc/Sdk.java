package io.pharos.grpc;

import apache.rocketmq.v2.DigestType;
import apache.rocketmq.v2.Language;
import apache.rocketmq.v2.UA;
import com.google.common.collect.ImmutableMap;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The SDK that a client uses, and the table of all SDK bugs that the server avoids. */
record Sdk(Language language, String version) {
    /** For a workaround that does no harm once the SDK is fixed. */
    private static final String ALL_VERSIONS = "";

    private static final Pattern VERSION = Pattern.compile("v?(\\d{1,6})\\.(\\d{1,6})\\.(\\d{1,6})");
    private static final int MAX_VERSION_CHARS = 32;

    /** A bug, with its languages and the last version of each that has it. */
    enum Bug {
        /** It starts only if settings arrive after its last route response. */
        MISSES_EARLY_SETTINGS(Language.NODE_JS, ALL_VERSIONS),
        /** A command of more than 4 MiB breaks its telemetry stream. */
        BREAKS_ON_LARGE_COMMANDS(Language.NODE_JS, ALL_VERSIONS),
        /** It ignores a retry policy with listed delays, and then gives up a FIFO message at its first failure. */
        IGNORES_LISTED_DELAYS(Language.NODE_JS, ALL_VERSIONS),
        /** A push consumer that stops just after its start goes on receiving, and fails each message without its listener. */
        RECEIVES_AFTER_SHUTDOWN(Language.NODE_JS, ALL_VERSIONS),
        /** A client that has shut down may go on reopening its telemetry stream, with its settings. */
        RECONNECTS_AFTER_SHUTDOWN(Language.NODE_JS, ALL_VERSIONS),
        /** Its producer keeps a topic's first route, and tries only one broker for a message group or a transaction. */
        KEEPS_FIRST_ROUTE(Language.NODE_JS, "1.0.8"),
        /** It takes the seconds of an exponential retry policy for milliseconds. */
        READS_SECONDS_AS_MILLIS(Language.NODE_JS, "1.0.8"),
        /** It replaces an exponential retry policy by attempts that are a second apart. */
        IGNORES_EXPONENTIAL_DELAYS(Map.of(Language.PYTHON, ALL_VERSIONS, Language.CPP, ALL_VERSIONS)),
        /** It drops the fractions of a second from its retry delays. */
        TRUNCATES_DELAYS(Language.PYTHON, ALL_VERSIONS),
        /** Its push consumer unregisters first, and then processes the messages that it has prefetched. */
        WORKS_AFTER_TERMINATION(
                Map.of(Language.JAVA, "5.0.7", Language.PYTHON, ALL_VERSIONS, Language.NODE_JS, ALL_VERSIONS)),
        /** After a refused receipt handle, its push consumer never frees the cache slot (Python), or repeats the call for ever (Rust). */
        LEAKS_REFUSED_MESSAGES(Map.of(Language.PYTHON, ALL_VERSIONS, Language.RUST, ALL_VERSIONS)),
        /** Its push consumer runs the receives of all topics on a few threads, so idle topics hold up the others. */
        SHARES_RECEIVE_THREADS(Language.PYTHON, ALL_VERSIONS),
        /** Its push consumer goes on with an ordered batch while a failed message waits for its retry. */
        OVERTAKES_RETRIES(Language.GOLANG, ALL_VERSIONS);

        private final ImmutableMap<Language, String> lastVersions;

        Bug(Language language, String lastVersion) {
            this(Map.of(language, lastVersion));
        }

        Bug(Map<Language, String> lastVersions) {
            this.lastVersions = ImmutableMap.copyOf(lastVersions);
        }
    }

    Sdk {
        version = VERSION.matcher(version).lookingAt() && version.length() <= MAX_VERSION_CHARS ? version : "";
    }

    static Sdk of(UA userAgent) {
        return new Sdk(userAgent.getLanguage(), userAgent.getVersion());
    }

    /** From the headers {@code x-mq-language} and {@code x-mq-client-version}, which come with every call. */
    static Sdk ofHeaders(@Nullable String language, @Nullable String version) {
        Language known = switch (String.valueOf(language)) {
            case "JAVA" -> Language.JAVA;
            case "GO", "GOLANG" -> Language.GOLANG;
            case "PYTHON" -> Language.PYTHON;
            case "HTTP", "NODE_JS" -> Language.NODE_JS;
            case "DOTNET" -> Language.DOT_NET;
            case "CPP" -> Language.CPP;
            case "RUST" -> Language.RUST;
            default -> Language.LANGUAGE_UNSPECIFIED;
        };
        return new Sdk(known, version == null ? "" : version);
    }

    /** The SDK for C# names its language only in the headers of its calls. */
    Sdk orElse(Sdk ofHeaders) {
        return language == Language.LANGUAGE_UNSPECIFIED ? ofHeaders : this;
    }

    /** A client without a readable version is taken to have only the bugs of all versions. */
    boolean has(Bug bug) {
        String lastVersion = bug.lastVersions.get(language);
        return lastVersion != null
                && (lastVersion.equals(ALL_VERSIONS)
                        || (!version.isEmpty() && Arrays.compare(numbers(version), numbers(lastVersion)) <= 0));
    }

    /** Whether its push consumer asks for the free part of its cache, and pauses for a second when a response fills that. */
    boolean pausesWhenCacheIsFull() {
        return switch (language) {
            case JAVA, GOLANG, PYTHON, NODE_JS, DOT_NET -> true;
            default -> false;
        };
    }

    /** A CRC32 is far cheaper, but the other SDKs, and even the versions of Go's, disagree on its text. */
    DigestType bodyDigest() {
        return language == Language.JAVA ? DigestType.CRC32 : DigestType.MD5;
    }

    private static int[] numbers(String version) {
        Matcher parts = VERSION.matcher(version);
        return parts.lookingAt()
                ? List.of(1, 2, 3).stream()
                        .mapToInt(part -> Integer.parseInt(parts.group(part)))
                        .toArray()
                : new int[0];
    }

    /** The language as the remoting protocol names it. */
    io.pharos.protocol.frame.Language remotingLanguage() {
        return io.pharos.protocol.frame.Language.valueOf(
                switch (language) {
                    case JAVA, CPP, RUST, PYTHON, PHP, NODE_JS, RUBY -> language.name();
                    case DOT_NET -> "DOTNET";
                    case GOLANG -> "GO";
                    default -> "OTHER";
                });
    }
}
