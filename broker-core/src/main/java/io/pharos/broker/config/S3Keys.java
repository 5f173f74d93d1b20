package io.pharos.broker.config;

import static io.pharos.server.config.ConfigKey.flag;
import static io.pharos.server.config.ConfigKey.path;
import static io.pharos.server.config.ConfigKey.secret;
import static io.pharos.server.config.ConfigKey.text;

import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.ConfigKey.Use;
import io.pharos.server.config.Settings;
import io.pharos.server.config.SettingsReader;
import io.pharos.store.object.S3Settings;
import java.util.List;
import java.util.Map;

/** The broker's keys for reaching an S3 service. */
public final class S3Keys {
    public static final ConfigKey<String> ENDPOINT =
            text("tieredS3Endpoint", "", Use.PLACE, "URL of an S3-compatible service; empty for Amazon S3.");
    public static final ConfigKey<String> REGION =
            text("tieredS3Region", "", Use.PLACE, "The bucket's region; us-east-1 if only an endpoint is set.");
    public static final ConfigKey<Boolean> VIRTUAL_HOSTED = flag(
            "tieredS3VirtualHosted",
            false,
            Use.PLACE,
            "Requests to the endpoint name the bucket in the host name instead of the path.");
    public static final ConfigKey<String> ACCESS_KEY =
            secret("tieredS3AccessKey", Use.PLACE, "The S3 access key; by default the variable AWS_ACCESS_KEY_ID.");
    public static final ConfigKey<String> SECRET_KEY =
            secret("tieredS3SecretKey", Use.PLACE, "The S3 secret key; by default the variable AWS_SECRET_ACCESS_KEY.");
    public static final ConfigKey<String> SESSION_TOKEN = secret(
            "tieredS3SessionToken",
            Use.PLACE,
            "The token of temporary S3 credentials; by default the variable AWS_SESSION_TOKEN.");
    public static final ConfigKey<String> CREDENTIALS_FILE = path(
            "tieredS3CredentialsFile",
            "",
            "An AWS credentials file with a default profile; changes apply without a restart.");
    public static final ConfigKey<Boolean> SDK_DEFAULTS = flag(
            "tieredS3SdkDefaults",
            false,
            Use.PLACE,
            "The AWS SDK searches for missing credentials and the region, also at the cloud's metadata service.");

    public static final List<ConfigKey<?>> ALL = List.of(
            ENDPOINT, REGION, VIRTUAL_HOSTED, ACCESS_KEY, SECRET_KEY, SESSION_TOKEN, CREDENTIALS_FILE, SDK_DEFAULTS);

    private static final Map<String, ConfigKey<String>> VARIABLES = Map.of(
            "AWS_ACCESS_KEY_ID", ACCESS_KEY, "AWS_SECRET_ACCESS_KEY", SECRET_KEY, "AWS_SESSION_TOKEN", SESSION_TOKEN);

    private S3Keys() {}

    /** Takes the credentials from the standard variables, unless a key gives any part of them. */
    public static void applyVariables(SettingsReader settings, Map<String, String> variables) {
        if (!settings.isSet(CREDENTIALS_FILE) && VARIABLES.values().stream().noneMatch(settings::isSet)) {
            VARIABLES.forEach((name, key) -> {
                if (variables.containsKey(name)) {
                    settings.set(key, variables.get(name), "variable " + name);
                }
            });
        }
    }

    public static S3Settings settings(Settings config) {
        return new S3Settings(
                config.get(ENDPOINT),
                config.get(REGION),
                config.get(VIRTUAL_HOSTED),
                new S3Settings.Credentials(config.get(ACCESS_KEY), config.get(SECRET_KEY), config.get(SESSION_TOKEN)),
                config.get(CREDENTIALS_FILE),
                config.get(SDK_DEFAULTS));
    }
}
