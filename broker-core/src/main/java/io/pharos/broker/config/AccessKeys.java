package io.pharos.broker.config;

import static io.pharos.server.config.ConfigKey.flag;
import static io.pharos.server.config.ConfigKey.path;
import static io.pharos.server.config.ConfigKey.text;

import io.pharos.protocol.frame.Quoted;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.ConfigKey.Use;
import io.pharos.server.config.SecretKeys;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.config.Settings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The broker's keys for users and their rights. */
public final class AccessKeys {
    private static final String APACHE = "org.apache.rocketmq.auth.";
    private static final String CLASS = "Accepted with the classes that Apache RocketMQ ships; not needed.";

    public static final ConfigKey<Boolean> AUTHORIZATION = flag(
            "authorizationEnabled",
            false,
            Use.PLACE,
            "Users may do only what their entries allow; needs authenticationEnabled.");
    public static final ConfigKey<Boolean> REPORT_ONLY = flag(
            "accessReportOnly",
            false,
            Use.LIVE,
            "Requests that would be denied are served, and listed by 'pharos acl denials'.");
    public static final ConfigKey<Boolean> ALLOW_WEAKER = flag(
            "allowWeakerAccess",
            false,
            Use.PLACE,
            "Serves a store with less authentication or authorization than it has had; remove it afterwards.");
    public static final ConfigKey<String> FIRST_USER = ConfigKey.secret(
            "initAuthenticationUser",
            Use.PLACE,
            "A super user that is created if absent, as JSON with username and password.");
    public static final ConfigKey<String> KEY_FILE = path(
            "userKeyFile",
            "",
            "File with the key that encrypts users' secrets in the store; the same on all replicas.");
    public static final ConfigKey<String> OTHER_KEY_FILE = path(
            "otherUserKeyFile",
            "",
            "File with a second key, which only decrypts, while userKeyFile is rotated. By default, that file's name plus .other.");
    public static final ConfigKey<String> UNAUTHENTICATED = text(
            "authenticationWhitelist", "", Use.PLACE, "Request codes that need no signature, separated by commas.");
    public static final ConfigKey<String> UNAUTHORIZED =
            text("authorizationWhitelist", "", Use.PLACE, "Request codes that need no right, separated by commas.");
    public static final ConfigKey<Boolean> PLAIN_ACL = flag(
            "aclEnable",
            false,
            Use.PLACE,
            "Enforces the accounts in ACL 1.0 files, unless authenticationEnabled is on.");
    public static final ConfigKey<String> PLAIN_ACL_FILE = path(
            "aclFile",
            "",
            "The main ACL 1.0 file; by default plain_acl.yml in rocketmqHome's conf, or else beside the -c file.");
    public static final ConfigKey<Boolean> ADDRESS_BYPASS = flag(
            "aclAddressBypass",
            false,
            Use.PLACE,
            "The address lists of ACL 1.0 files admit callers without signature or rights.");
    public static final ConfigKey<Boolean> MIGRATE = flag(
            "migrateAuthFromV1Enabled",
            false,
            Use.PLACE,
            "Accounts in ACL 1.0 files that are not users yet become users.");

    /** Each key that names a class, with the names that it accepts. */
    private static final Map<ConfigKey<String>, String> CLASSES = classes();

    public static final List<ConfigKey<?>> ALL = Stream.<ConfigKey<?>>concat(
                    Stream.of(
                            AUTHORIZATION,
                            REPORT_ONLY,
                            ALLOW_WEAKER,
                            FIRST_USER,
                            KEY_FILE,
                            OTHER_KEY_FILE,
                            UNAUTHENTICATED,
                            UNAUTHORIZED,
                            PLAIN_ACL,
                            PLAIN_ACL_FILE,
                            ADDRESS_BYPASS,
                            MIGRATE),
                    CLASSES.keySet().stream())
            .toList();

    private AccessKeys() {}

    private static Map<ConfigKey<String>, String> classes() {
        Map<ConfigKey<String>, String> all = new LinkedHashMap<>();
        for (String step : List.of("Authentication", "Authorization")) {
            String key = step.toLowerCase(Locale.ROOT);
            String prefix = Pattern.quote(APACHE + key + ".");
            all.put(text(key + "Provider", "", Use.PLACE, CLASS), prefix + "provider.Default" + step + "Provider");
            all.put(
                    text(key + "MetadataProvider", "", Use.PLACE, CLASS),
                    prefix + "provider.Local" + step + "MetadataProvider");
            all.put(
                    text(key + "Strategy", "", Use.PLACE, CLASS),
                    prefix + "strategy.State(less|ful)" + step + "Strategy");
        }
        return Collections.unmodifiableMap(all);
    }

    /** Whether requests must be signed by a user or an account. */
    public static boolean authenticates(Settings config) {
        return config.get(ServerKeys.AUTHENTICATION) || config.get(PLAIN_ACL);
    }

    /** Whether the accounts of ACL 1.0 files can sign. Beside ACL 2.0, the key is a leftover that Apache RocketMQ ignores. */
    public static boolean usesPlainAcl(Settings config) {
        return config.get(PLAIN_ACL) && !config.get(ServerKeys.AUTHENTICATION);
    }

    /** The names of the keys whose value is a class. */
    public static List<String> classKeys() {
        return CLASSES.keySet().stream().map(ConfigKey::name).toList();
    }

    public static SecretKeys.@Nullable Pair firstUser(Settings config) {
        return SecretKeys.read(config, FIRST_USER, "username", "password");
    }

    /** The request codes in a whitelist. */
    public static Set<Integer> codes(Settings config, ConfigKey<String> whitelist) {
        return words(config, whitelist)
                .filter(AccessKeys::isCode)
                .map(Integer::valueOf)
                .collect(Collectors.toUnmodifiableSet());
    }

    private static Stream<String> words(Settings config, ConfigKey<String> whitelist) {
        return Stream.of(config.get(whitelist).split(",", -1))
                .map(String::strip)
                .filter(word -> !word.isEmpty());
    }

    private static boolean isCode(String word) {
        return word.matches("[0-9]{1,9}");
    }

    /** What is wrong with these keys, a sentence each. */
    public static List<String> problems(Settings config) {
        List<String> problems = new ArrayList<>();
        if (config.get(AUTHORIZATION) && !config.get(ServerKeys.AUTHENTICATION)) {
            problems.add("authorizationEnabled=true would believe any name that a caller claims; set"
                    + " authenticationEnabled=true too");
        }
        if (!authenticates(config)) {
            return problems;
        }
        CLASSES.forEach((key, accepted) -> {
            if (!config.get(key).isEmpty() && !config.get(key).matches(accepted)) {
                problems.add(
                        key + "=" + Quoted.bounded(config.get(key)) + " is not a class of Apache RocketMQ, and Pharos"
                                + " loads no plug-ins; remove the key, and create the users with 'pharos user create'");
            }
        });
        try {
            var unused = firstUser(config);
        } catch (IllegalArgumentException malformed) {
            problems.add(FIRST_USER + ": " + malformed.getMessage());
        }
        if (config.get(ReplicationKeys.CONTROLLER_MODE)
                && !SecretKeys.signsAsServer(config)
                && !(usesPlainAcl(config) && config.get(ADDRESS_BYPASS))) {
            problems.add("with access control, only a server's credential may replicate; give all servers the same"
                    + " innerClientAuthenticationCredentials");
        }
        return problems;
    }

    /** What an operator should know about these keys, a sentence each. */
    public static List<String> remarks(Settings config) {
        List<String> remarks = new ArrayList<>();
        if (config.get(REPORT_ONLY) && !authenticates(config)) {
            remarks.add("accessReportOnly=true reports nothing without authenticationEnabled or aclEnable");
        }
        if (config.get(ALLOW_WEAKER)) {
            remarks.add("allowWeakerAccess=true lets a forgotten key open this store; remove it once all replicas have"
                    + " restarted with their new settings");
        }
        if (config.get(PLAIN_ACL) && !usesPlainAcl(config)) {
            remarks.add("aclEnable=true has no effect beside authenticationEnabled=true, so the accounts of ACL 1.0"
                    + " files cannot sign; to keep them, set migrateAuthFromV1Enabled=true or run 'pharos acl import'");
        }
        if (config.get(ServerKeys.AUTHENTICATION)
                && config.get(TierKeys.BACKUP)
                && config.get(KEY_FILE).isEmpty()) {
            remarks.add("the backups have the users' secrets in plain text; set userKeyFile, and then run"
                    + " 'pharos user rotate' for each user");
        }
        for (ConfigKey<String> whitelist : List.of(UNAUTHENTICATED, UNAUTHORIZED)) {
            words(config, whitelist)
                    .filter(word -> !isCode(word))
                    .forEach(word -> remarks.add(whitelist + ": [" + Quoted.bounded(word)
                            + "] is not a request code and exempts nothing, because gRPC calls are always checked"));
        }
        return remarks;
    }
}
