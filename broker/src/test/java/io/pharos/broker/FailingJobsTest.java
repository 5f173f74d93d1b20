package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.route.KvTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailingJobsTest {
    @Test
    void errorOfAPeriodicTaskShowsUntilItsNextSuccess(@TempDir Path directory) throws Exception {
        AtomicBoolean fails = new AtomicBoolean(true);
        try (BrokerRig rig = new BrokerRig()) {
            rig.features.add((context, storage) -> contributions ->
                    contributions.onStart(() -> context.background().every(Duration.ofMillis(10), () -> {
                        if (fails.get()) {
                            throw new NoClassDefFoundError("some/Library");
                        }
                    })));
            Broker broker = rig.broker(directory, "metricsPort", "0");

            await().until(() -> GroupRig.page(broker, "/metrics").matches("(?s).*pharos_failing_jobs\\S* 1.0.*"));
            assertThat(KvTable.decode(
                                    rig.ask(broker, new GetBrokerRuntimeInfo()).body())
                            .table()
                            .get("pharosFailingJobs"))
                    .isEqualTo("periodic task of thread offsets: java.lang.NoClassDefFoundError: some/Library");

            fails.set(false);
            await().until(() -> GroupRig.page(broker, "/metrics").matches("(?s).*pharos_failing_jobs\\S* 0.0.*"));
        }
    }
}
