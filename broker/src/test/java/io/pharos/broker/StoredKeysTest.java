package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.pop.NamedPop;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A store with keys and a broadcast, whose broker was killed. Never regenerate the archive.
 *
 * <p>Its topic has a0, a1 and b0 from before the last snapshot, and a2 and c0 from after it. The group "keys" has acknowledged b0, c0 and
 * then a0. In the group "caches", the client "done" has acknowledged all, "behind" has received nothing, and "late" has
 * subscribed after the snapshot.
 */
class StoredKeysTest {
    static final String[] SETTINGS = {"maxHashSlotNum", "100", "maxIndexNum", "400", "fileReservedTime", "876000"};

    static Request pop(String group, String client) {
        return new NamedPop(
                new PopMessage(group, "T", -1, 32, 600_000, 0, 0, true, null, null, false, null), client, 0);
    }

    @Test
    void everyConsumerContinuesWhereItWas(@TempDir Path folder) throws Exception {
        StoredFormatsTest.unzip("/formats/keys-killed.zip", folder);
        try (BrokerRig rig = new BrokerRig()) {
            Broker broker = rig.broker(folder, SETTINGS);

            assertThat(BrokerRig.bodies(rig.ask(broker, pop("keys", "any")))).containsExactly("a1");
            assertThat(rig.ask(broker, pop("caches", "done")).code()).isEqualTo(PopCodes.POLLING_TIMEOUT);
            assertThat(BrokerRig.bodies(rig.ask(broker, pop("caches", "late")))).containsExactly("a2", "c0");
            assertThat(BrokerRig.bodies(rig.ask(broker, pop("caches", "behind"))))
                    .containsExactly("a0", "a1", "b0", "a2", "c0");
        }
    }
}
