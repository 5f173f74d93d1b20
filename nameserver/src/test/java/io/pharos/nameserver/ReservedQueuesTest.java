package io.pharos.nameserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import io.pharos.protocol.internal.roster.RosterEntry.State;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.protocol.namesrv.UnregisterBroker;
import io.pharos.protocol.route.RouteCodec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReservedQueuesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static void register(NameServerRig rig, String name) throws Exception {
        ByteBuffer body = RevisionTest.registration().body();
        RegisterBroker request = new RegisterBroker(name, name + ":1", "c", "", 0, null, null, false, 0, null, body);
        assertThat(rig.call(request).code()).isZero();
    }

    private static Map<String, Integer> reserved(NameServerRig rig) throws Exception {
        return RouteCodec.decode(
                        rig.call(new GetRouteInfo("orders", true, false, null)).body())
                .reservedQueues();
    }

    @Test
    void reservationSurvivesARestartAndReachesANewPeer(@TempDir Path directory) throws Exception {
        try (NameServerRig first = new NameServerRig(directory.resolve("1"))) {
            first.start();
            register(first, "a");
            register(first, "b");
            assertThat(reserved(first)).isEmpty();
            first.call(new UnregisterBroker("b", "b:1", "c", 0));
            first.restart();
            register(first, "a");
            assertThat(reserved(first)).isEqualTo(Map.of("b", 4));

            try (NameServerRig second = new NameServerRig(
                    directory.resolve("2"), "peers", first.server().address(), "peerPollIntervalMillis", "100")) {
                second.start();
                register(second, "a");
                await().atMost(TIMEOUT).until(() -> reserved(second), Map.of("b", 4)::equals);

                first.call(new ChangeBrokerRoster("b", State.RETIRED, null));

                assertThat(reserved(first)).isEqualTo(Map.of("b", 0));
                await().atMost(TIMEOUT).until(() -> reserved(second), Map.of("b", 0)::equals);
            }
        }
    }
}
