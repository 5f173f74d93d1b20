package io.pharos.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.GroupReplica;
import io.pharos.protocol.internal.replication.Wire;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Feature levels trail the Raft log's entries and snapshots, so builds with and without them read each other's. */
class StoredLevelsTest {
    private static final String GROUP = "000163" + "000167" + "0000000000000009" + "0000000000000001"
            + "0000000000000001" + "0000000000000005" + "0000000000000006" + "00000002" + "00000001"
            + "0000000000000001" + "000174" + "000168" + "000000000000000a" + "0100";
    private static final String LEVELS = "00000002" + "00000003";

    private static BrokerGroupState group(int level, int memberLevel) {
        return new BrokerGroupState(
                "c",
                "g",
                9,
                1,
                1,
                5,
                6,
                2,
                List.of(new GroupReplica(1, "t", "h", 10, true, false, memberLevel)),
                level);
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    }

    @Test
    void logEntry() {
        assertThat(Wire.encode(group(2, 3), BrokerGroupState::writeWithLevels))
                .isEqualTo(bytes(GROUP + LEVELS).array());
        assertThat(Wire.decode("entry", bytes(GROUP + LEVELS), BrokerGroupState::readWithLevels))
                .isEqualTo(group(2, 3));
        assertThat(Wire.decode("entry", bytes(GROUP), BrokerGroupState::readWithLevels))
                .isEqualTo(group(1, 1));
    }

    @Test
    void snapshot() {
        ControllerState state = new ControllerState();
        state.restore(bytes("00000001" + GROUP));
        assertThat(state.all()).containsExactly(group(1, 1));

        state.restore(bytes("00000001" + GROUP + LEVELS));
        assertThat(state.all()).containsExactly(group(2, 3));
        assertThat(state.encode()).isEqualTo(bytes("00000001" + GROUP + LEVELS).array());
    }
}
