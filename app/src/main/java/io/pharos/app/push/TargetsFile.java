package io.pharos.app.push;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.app.apply.YamlValue;
import io.pharos.base.internal.DurationText;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.internal.Arguments;
import io.pharos.client.internal.TagExpressions;
import io.pharos.protocol.frame.Quoted;
import io.pharos.push.SigningSecret;
import io.pharos.push.Target;
import io.pharos.server.text.TextFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Reads the targets of {@code pharos push -c FILE}, together with the secrets and certificates that the file names. */
public final class TargetsFile {
    private static final String[] KEYS = {
        "group",
        "topics",
        "url",
        "secret",
        "secretFile",
        "tags",
        "from",
        "concurrency",
        "rate",
        "timeout",
        "headers",
        "contentType",
        "caFile"
    };
    private static final Duration MAX_TIMEOUT = Duration.ofHours(1);

    private final Path file;
    private final YamlValue entry;
    private final Map<String, YamlValue> members;

    private TargetsFile(Path file, YamlValue entry) {
        this.file = file;
        this.entry = entry;
        members = entry.members(KEYS);
    }

    /** Throws an {@link AdminException} with the line of the first error. It quotes no secret, URL or header. */
    public static List<Target> read(Path file) {
        try {
            return parse(file, TextFiles.read(file));
        } catch (IOException unreadable) {
            throw AdminException.rejected(cannotRead(file, unreadable));
        } catch (AdminException invalid) {
            // After a missing space, a secret or a URL is a part of a key.
            throw AdminException.rejected(String.valueOf(invalid.getMessage())
                    .replaceAll("(unknown key \\[[^\\]:= ]*[:= ]|" + SigningSecret.PREFIX + ")[^\\]]+", "$1***"));
        }
    }

    private static List<Target> parse(Path file, String text) {
        List<YamlValue> entries = YamlValue.parse(file.toString(), text)
                .map(root -> root.members("targets").get("targets"))
                .map(YamlValue::items)
                .orElse(List.of());
        if (entries.isEmpty()) {
            throw AdminException.rejected(file + " has no targets; list at least one under 'targets:'");
        }
        Map<String, Target> targets = new LinkedHashMap<>();
        for (YamlValue entry : entries) {
            Target target = new TargetsFile(file, entry).target();
            if (targets.put(target.group(), target) != null) {
                throw entry.invalid("group [" + target.group()
                        + "] has two targets, which would share its messages; give each target its own group");
            }
        }
        return List.copyOf(targets.values());
    }

    private Target target() {
        YamlValue url = required("url");
        return new Target(
                source(),
                url.checked(() -> Target.parseUrl(url.text())),
                secrets(),
                optional("headers", TargetsFile::headers, Map.of()),
                optional("contentType", TargetsFile::contentType, Target.DEFAULT_CONTENT_TYPE),
                optional("caFile", this::authorities, List.of()),
                new Target.Limits(
                        optional(
                                "concurrency",
                                value -> positive(value, Target.Limits.MAX_CONCURRENCY),
                                Target.Limits.DEFAULT.concurrency()),
                        optional("rate", value -> positive(value, 1_000_000), Target.Limits.DEFAULT.rate()),
                        optional("timeout", TargetsFile::timeout, Target.Limits.DEFAULT.timeout())));
    }

    private Target.Source source() {
        YamlValue group = required("group");
        YamlValue topics = required("topics");
        return new Target.Source(
                name(group, group.text(), Arguments::group),
                topics.texts().stream()
                        .map(topic -> name(topics, topic, Arguments::topic))
                        .distinct()
                        .toList(),
                optional("tags", TargetsFile::tags, "*"),
                optional("from", TargetsFile::startsAtEnd, false));
    }

    private YamlValue required(String key) {
        return Optional.ofNullable(members.get(key))
                .orElseThrow(() -> entry.invalid("the target needs the key " + key));
    }

    private <T> T optional(String key, Function<YamlValue, T> reader, T fallback) {
        YamlValue value = members.get(key);
        return value == null ? fallback : value.checked(() -> reader.apply(value));
    }

    private static String name(YamlValue at, String name, UnaryOperator<String> check) {
        try {
            return check.apply(name);
        } catch (InvalidArgumentException invalid) {
            throw at.invalid(String.valueOf(invalid.getMessage()));
        }
    }

    /** A group skips the messages that its filter does not match for good, so a doubtful one is refused. */
    private static String tags(YamlValue value) {
        String tags = String.join(" || ", value.texts());
        String doubt = TagExpressions.doubtAbout(tags);
        if (doubt != null) {
            throw value.invalid(doubt);
        }
        return tags;
    }

    private static boolean startsAtEnd(YamlValue value) {
        if (!value.text().matches("(?i)earliest|latest")) {
            throw value.invalid("[" + Quoted.bounded(value.text()) + "] must be earliest or latest");
        }
        return value.text().equalsIgnoreCase("latest");
    }

    private static int positive(YamlValue value, int max) {
        if (!value.text().matches("[1-9][0-9]{0,8}") || value.count() > max) {
            throw value.invalid("[" + Quoted.bounded(value.text()) + "] must be a whole number from 1 to " + max);
        }
        return value.count();
    }

    private static Duration timeout(YamlValue value) {
        Duration timeout = DurationText.parse(value.text());
        if (timeout == null || timeout.isZero() || timeout.compareTo(MAX_TIMEOUT) > 0) {
            throw value.invalid(
                    "[" + Quoted.bounded(value.text()) + "] must be a duration up to 1h, such as 500ms, 30s or 5m");
        }
        return timeout;
    }

    private static String contentType(YamlValue value) {
        Target.checkHeaderValue(value.text());
        return value.text();
    }

    private static Map<String, String> headers(YamlValue value) {
        Map<String, String> headers = new LinkedHashMap<>();
        value.members()
                .forEach((name, header) -> headers.put(name, header.checked(() -> {
                    Target.checkHeader(name, header.text());
                    return header.text();
                })));
        return headers;
    }

    private List<SigningSecret> secrets() {
        if (members.containsKey("secret") == members.containsKey("secretFile")) {
            throw entry.invalid("the target needs either secret or secretFile; create a secret with"
                    + " 'openssl rand -base64 32'");
        }
        return members.containsKey("secret")
                ? optional("secret", value -> parseSecrets(value.texts()), List.of())
                : optional("secretFile", this::secretsInFile, List.of());
    }

    private List<SigningSecret> secretsInFile(YamlValue value) {
        Path path = file.resolveSibling(value.text());
        try {
            return parseSecrets(List.of(TextFiles.read(path).strip().split("\\s+", -1)));
        } catch (IOException unreadable) {
            throw value.invalid(cannotRead(path, unreadable));
        }
    }

    private static List<SigningSecret> parseSecrets(List<String> texts) {
        return texts.stream().map(SigningSecret::parse).toList();
    }

    private List<Certificate> authorities(YamlValue value) {
        Path path = file.resolveSibling(value.text());
        List<Certificate> certificates = new ArrayList<>();
        try (InputStream in = Files.newInputStream(path)) {
            certificates.addAll(CertificateFactory.getInstance("X.509").generateCertificates(in));
        } catch (IOException unreadable) {
            throw value.invalid(cannotRead(path, unreadable));
        } catch (CertificateException malformed) {
            certificates.clear();
        }
        if (certificates.isEmpty()) {
            throw value.invalid(path + " has no certificate; give a file in PEM format");
        }
        return certificates;
    }

    private static String cannotRead(Path path, IOException failure) {
        return failure instanceof NoSuchFileException
                ? "the file [" + path + "] does not exist"
                : "the file [" + path + "] cannot be read; check its type and its permissions";
    }
}
