package io.pharos.console.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuditTest {
    @ParameterizedTest
    @CsvSource({
        "initAuthenticationUser, true",
        "innerClientAuthenticationCredentials, true",
        "socksProxyConfig, true",
        "metricsGrpcExporterHeader, true",
        "objectStoreSecretKey, true",
        "authenticationEnabled, false",
        "fileReservedTime, false"
    })
    void settingsThatHoldCredentialsAreSecret(String key, boolean secret) {
        assertThat(Audit.isSecret(key)).isEqualTo(secret);
    }
}
