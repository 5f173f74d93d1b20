package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AdvertisedHostsTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "tcp://host:30911, scheme",
        "${HOST_IP}:30911, variable",
        "$(HOST_IP):30911, variable",
        "host:30911:10911, port too many",
        "0.0.0.0:30911, wildcard",
        "[::]:30911, wildcard",
        "10.0.0.256:1, no valid host",
        "<host>:1, no valid host",
        "*:1, no valid host"
    })
    void unreachableAddressIsRefused(String address, String cause) {
        for (String key : List.of("advertisedAddresses", "grpcAdvertisedAddresses")) {
            assertThatThrownBy(() -> BrokerRig.config(directory, key, "outside=" + address))
                    .hasMessageContainingAll(key, address, cause);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"my_broker-1.invalid.:1", "10.0.0.1:1", "[2001:db8::1]:1", "2001:db8::1:1", "[::1]:1", "0a1b2c:1"
            })
    void usableAddressIsAccepted(String address) throws Exception {
        assertThat(BrokerRig.config(directory, "advertisedAddresses", "outside=" + address)
                        .remarks())
                .noneMatch(remark -> remark.contains("advertised"));
    }

    @Test
    void wildcardAsTheBrokersOwnAddressIsAWarning() throws Exception {
        assertThat(BrokerRig.config(directory, "brokerIP1", "0.0.0.0", "strictConfig", "true")
                        .remarks())
                .anyMatch(remark -> remark.startsWith("brokerIP1=0.0.0.0 is the wildcard address"));
    }
}
