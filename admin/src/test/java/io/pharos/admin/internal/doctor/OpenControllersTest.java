package io.pharos.admin.internal.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.KeyValues;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenControllersTest {
    @ParameterizedTest
    @CsvSource({
        "brokerAllow, *, true",
        "brokerAllow, 10.0.0.1;0.0.0.0/0, true",
        "brokerAllow, 10.0.0.0/24, false",
        "brokerSigned, true, false",
        "brokerCertificates, broker, false",
        "bindAddress, 127.0.0.1, false",
        "enableControllerInNamesrv, false, false"
    })
    void onlyAnUnrestrictedControllerIsReported(String key, String value, boolean reported) {
        SortedMap<String, String> config = new TreeMap<>(
                Map.of("enableControllerInNamesrv", "true", "brokerAllow", "*", "bindAddress", "0.0.0.0"));
        config.put(key, value);

        assertThat(OpenControllers.check(new KeyValues("ns:9876", config)).isPresent())
                .isEqualTo(reported);
    }
}
