package io.pharos.console.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.javalin.http.Context;
import io.pharos.protocol.frame.Quoted;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs every attempted change and login to the logger {@code audit}, without passwords, secrets or message bodies. */
public final class Audit {
    private static final Logger LOG = LoggerFactory.getLogger("audit");
    private static final int MAX_FIELDS = 16;

    /** The last three are settings of Apache RocketMQ whose values contain a password or an authorization header. */
    private static final Pattern SECRET = Pattern.compile("(?i)secret|password|token|accessKey|credentials(?!File)"
            + "|initAuthenticationUser|socksProxyConfig|ExporterHeader");

    private Audit() {}

    /** Whether the value of a field or configuration key must not be shown. */
    public static boolean isSecret(String key) {
        return SECRET.matcher(key).find();
    }

    static void log(Context context, @Nullable String user, @Nullable Input input, int status, String result) {
        LOG.info(
                "console request what=[{} {}] user=[{}] peer=[{}] status=[{}] fields=[{}] result=[{}]",
                context.method().name(),
                safe(context.path()),
                user == null ? "none" : user,
                context.ip(),
                status,
                input == null ? "" : describe(input.fields()),
                safe(result));
    }

    private static String describe(ObjectNode fields) {
        boolean secretSetting = isSecret(fields.path("key").asText());
        return fields.propertyStream()
                .limit(MAX_FIELDS)
                .map(field -> {
                    String name = field.getKey();
                    boolean hidden = isSecret(name) || name.equals("body") || (secretSetting && name.equals("value"));
                    return safe(name) + "="
                            + (hidden ? "***" : safe(field.getValue().toString()));
                })
                .collect(Collectors.joining(" "));
    }

    /** Brackets delimit the values of a log line. */
    private static String safe(String text) {
        return Quoted.bounded(text).replace('[', '(').replace(']', ')');
    }
}
