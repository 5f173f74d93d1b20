package io.pharos.admin.internal.storage;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.admin.internal.cluster.BrokerRuntime;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LifetimeLevelTest {
    private static void check(Map<String, String> runtime) {
        LifetimeLevel.check("b", new BrokerRuntime(new KeyValues("b", new TreeMap<>(runtime))), "codes");
    }

    private static Map<String, String> pharos(int level) {
        return Map.of(RuntimeKeys.ENFORCED_PERMISSION, "6", Build.VERSION_KEY, "1", Build.LEVEL_KEY, "" + level);
    }

    @Test
    void olderReleaseAndApacheRocketMqAreRefused() {
        assertThatCode(() -> check(pharos(8))).doesNotThrowAnyException();
        assertThatThrownBy(() -> check(pharos(7))).hasMessageContainingAll("nothing was changed", "upgrade b first");
        assertThatThrownBy(() -> check(Map.of())).hasMessageContaining("upgrade b first");
    }
}
