package io.pharos.nameserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.GetKvConfig;
import io.pharos.protocol.namesrv.PutKvConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the limit keys reach the transport and appear in metrics. The transport's tests cover the limits. */
@Timeout(180)
class PeerLimitTest {
    private static final int REQUESTS = 50;

    @TempDir
    private Path directory;

    @Test
    void requestRateLimitNamesItsKeyAndIsCounted() throws Exception {
        try (NameServerRig rig = new NameServerRig(directory, "maxRequestsPerSecondPerPeer", "2")) {
            rig.start();
            List<CompletableFuture<Command>> responses = new ArrayList<>();
            for (int i = 0; i < REQUESTS; i++) {
                responses.add(rig.send(new GetKvConfig("space", "key")));
            }
            List<Command> refused = responses.stream()
                    .map(CompletableFuture::join)
                    .filter(response -> response.code() == ResponseCode.SYSTEM_BUSY)
                    .toList();

            assertThat(refused)
                    .hasSizeGreaterThan(REQUESTS / 2)
                    .allSatisfy(response -> assertThat(response.remark())
                            .contains("more than 2 in a second", "raise maxRequestsPerSecondPerPeer"));
            assertThat(rig.metric("pharos_requests_limited_total")).isEqualTo(refused.size());
            assertThat(rig.metric("pharos_reads_held_up_total")).isZero();
        }
    }

    @Test
    void byteRateLimitThrottlesReadsWithoutLoss() throws Exception {
        try (NameServerRig rig = new NameServerRig(directory, "maxBytesPerSecondPerPeer", "65536")) {
            rig.start();
            List<CompletableFuture<Command>> sent = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                sent.add(rig.send(new PutKvConfig("space", "key" + i, "v".repeat(15_000))));
            }

            assertThat(sent)
                    .allSatisfy(response -> assertThat(response.join().code()).isEqualTo(ResponseCode.SUCCESS));
            assertThat(rig.metric("pharos_reads_held_up_total")).isPositive();
            assertThat(rig.metric("pharos_requests_limited_total")).isZero();
        }
    }

    @Test
    void peersAreUnlimitedByDefault() throws Exception {
        try (NameServerRig rig = new NameServerRig(directory)) {
            rig.start();
            List<CompletableFuture<Command>> responses = new ArrayList<>();
            for (int i = 0; i < 10 * REQUESTS; i++) {
                responses.add(rig.send(new GetKvConfig("space", "key")));
            }
            assertThat(responses).noneMatch(response -> response.join().code() == ResponseCode.SYSTEM_BUSY);
            assertThat(rig.metric("pharos_requests_limited_total")).isZero();
        }
    }
}
