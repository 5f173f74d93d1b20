package io.pharos.nameserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.DeleteKvConfig;
import io.pharos.protocol.namesrv.GetKvConfig;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.namesrv.PutKvConfig;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the KV file that {@code pharos nameserver remove} of 1.0.0 has left. Never regenerate it. */
class StoredRemovalTest {
    private static final PutKvConfig MARK = new PutKvConfig(PutKvConfig.REMOVED_NAMESPACE, "since", "1798588800000");
    private static final GetRouteInfo QUERY = new GetRouteInfo("orders", true, false, null);

    @Test
    void markIsKeptButEndsWithTheRestart(@TempDir Path directory) throws Exception {
        try (InputStream stored = getClass().getResourceAsStream("/formats/kvConfig-removed.json")) {
            Files.copy(stored, directory.resolve("kvConfig.json"));
        }
        try (NameServerRig rig = new NameServerRig(directory)) {
            rig.start();

            assertThat(GetKvConfig.Answer.from(rig.call(new GetKvConfig(MARK.namespace(), MARK.key()))
                                    .ext())
                            .value())
                    .isEqualTo(MARK.value());
            assertThat(rig.call(QUERY).code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);

            rig.call(new PutKvConfig(MARK.namespace(), MARK.key(), "1798588800001"));
            assertThat(rig.call(QUERY).code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
            rig.call(new DeleteKvConfig(MARK.namespace(), MARK.key()));
            assertThat(rig.call(QUERY).code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
        }
    }
}
