package io.pharos.admin.internal.storage;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.admin.internal.cluster.BrokerRuntime;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LifetimeLevelTest {
    private static void check(Map<String, String> runtime) {
        LifetimeLevel.check("b", new BrokerRuntime(new KeyValues("b", new TreeMap<>(runtime))), "codes");
    }

    @Test
    void apacheRocketMqIsRefused() {
        assertThatThrownBy(() -> check(Map.of()))
                .hasMessageContainingAll("nothing was changed", "b runs Apache RocketMQ");
    }

    /** A user without a right on the cluster gets statistics without the version. */
    @Test
    void pharosIsAcceptedWithoutItsVersion() {
        assertThatCode(() -> check(Map.of(RuntimeKeys.ENFORCED_PERMISSION, "6")))
                .doesNotThrowAnyException();
    }
}
