package io.pharos.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.server.config.InvalidConfig;
import io.pharos.store.object.S3Settings;
import java.util.Map;
import org.junit.jupiter.api.Test;

class S3KeysTest {
    private static final Map<String, String> VARIABLES = Map.of(
            "AWS_ACCESS_KEY_ID",
            "variable-id",
            "AWS_SECRET_ACCESS_KEY",
            "variable-secret",
            "AWS_SESSION_TOKEN",
            "variable-token");

    private static BrokerConfig read(Map<String, String> flags) throws InvalidConfig {
        return BrokerConfig.reader()
                .environment(VARIABLES)
                .flags(Map.of("brokerIP1", "127.0.0.1"))
                .flags(flags)
                .build();
    }

    @Test
    void variablesApplyAndAreNeverShown() throws InvalidConfig {
        BrokerConfig config = read(Map.of());

        assertThat(S3Keys.settings(config).credentials())
                .isEqualTo(new S3Settings.Credentials("variable-id", "variable-secret", "variable-token"));
        assertThat(config.printed() + config.remarks()).doesNotContain("variable-");
    }

    @Test
    void keysAreNotMixedWithVariables() throws InvalidConfig {
        BrokerConfig keys = read(Map.of("tieredS3AccessKey", "given-id", "tieredS3SecretKey", "given-secret"));

        assertThat(S3Keys.settings(keys).credentials())
                .isEqualTo(new S3Settings.Credentials("given-id", "given-secret", ""));
        assertThat(keys.printed()).doesNotContain("given-");
        assertThat(S3Keys.settings(read(Map.of("tieredS3CredentialsFile", "/credentials")))
                        .credentials()
                        .isEmpty())
                .isTrue();
    }
}
