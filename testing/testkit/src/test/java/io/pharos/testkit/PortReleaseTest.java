package io.pharos.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class PortReleaseTest {
    @Test
    void theEndOfARunReleasesItsPorts() {
        assertThat(TestPorts.reserve()).isPositive();
        assertThat(TestPorts.reservations()).isPositive();

        LauncherFactory.create()
                .execute(LauncherDiscoveryRequestBuilder.request().build());

        assertThat(TestPorts.reservations()).isZero();
    }
}
