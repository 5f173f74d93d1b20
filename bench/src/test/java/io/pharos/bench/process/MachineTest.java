package io.pharos.bench.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class MachineTest {
    private static final int FIRST_PORT_OF_CONNECTIONS = 32_768;

    @Test
    void serverPortIsOutsideTheEphemeralRange() throws IOException {
        for (int i = 0; i < 50; i++) {
            assertThat(Machine.freePort()).isLessThan(FIRST_PORT_OF_CONNECTIONS);
        }
    }
}
