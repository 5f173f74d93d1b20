package io.pharos.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.TelemetryCommand;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.pharos.base.Clock;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.testkit.ManualClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GrpcQuotaTest {
    private static final String DATE = "20260101T000000Z";

    private static void set(GrpcRig rig, QuotaSubject subject, Map<Limit, Long> limits) {
        assertThat(rig.remoting(new SetQuota(new Quota(subject, limits))).code())
                .isZero();
    }

    private static Channel signed(Channel channel, String clientId) throws Exception {
        return signed(channel, "shop", clientId);
    }

    private static Channel signed(Channel channel, String user, String clientId) throws Exception {
        Mac mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec("secret".getBytes(UTF_8), "HmacSHA1"));
        String signature = HexFormat.of().formatHex(mac.doFinal(DATE.getBytes(UTF_8)));
        return GrpcRig.withHeaders(
                channel,
                clientId,
                "x-mq-date-time",
                DATE,
                "authorization",
                "MQv2-HMAC-SHA1 Credential=" + user + ", SignedHeaders=x-mq-date-time, Signature=" + signature);
    }

    /** It allows 512 held messages and 16 KiB of settings, and has the users shop and bank. */
    private static GrpcRig smallRig(Path directory) throws Exception {
        Path credentials = Files.writeString(directory.resolve("credentials.json"), """
{"credentials":[{"accessKey":"shop","secretKey":"secret"},{"accessKey":"bank","secretKey":"secret"}]}""");
        Files.setPosixFilePermissions(credentials, PosixFilePermissions.fromString("rw-------"));
        return new GrpcRig(
                directory, Clock.system(), 1 << 20, "clientSigned", "true", "credentialsFile", credentials.toString());
    }

    @Test
    void pushConsumersOfOneUserLeaveAReserveForOthers(@TempDir Path directory) throws Exception {
        try (GrpcRig rig = smallRig(directory)) {
            Channel shared = rig.connectWithoutHeaders();
            SendMessageRequest.Builder batch = SendMessageRequest.newBuilder();
            IntStream.range(0, 520).forEach(n -> batch.addMessages(GrpcRig.message("m")));
            GrpcRig.assertStatus(
                    GrpcRig.stub(signed(shared, "producer"))
                            .sendMessage(batch.build())
                            .getStatus(),
                    Code.OK,
                    "");
            var request = GrpcRig.receiveRequest(600_000, 0).setAutoRenew(true);

            // Each takes half of what is left.
            for (int size : List.of(256, 128, 64, 32, 16, 8, 4, 2, 1, 1)) {
                Channel consumer = signed(shared, "consumer" + request.getBatchSize() + "-" + size);
                request.setBatchSize(size);
                for (int held = 0; held < size; held += Math.min(size, 32)) {
                    assertThat(GrpcRig.receive(consumer, request.clone().setBatchSize(Math.min(size, 32)))
                                    .messages())
                            .hasSize(Math.min(size, 32));
                }
            }

            request.setBatchSize(1);
            GrpcRig.assertStatus(
                    GrpcRig.receive(signed(shared, "further"), request).status(),
                    Code.TOO_MANY_REQUESTS,
                    "owner[user shop] has 512");
            assertThat(GrpcRig.receive(signed(shared, "bank", "other"), request).messages())
                    .hasSize(1);
        }
    }

    @Test
    void settingsOfOneUserLeaveAReserveForOthers(@TempDir Path directory) throws Exception {
        try (GrpcRig rig = smallRig(directory)) {
            Channel shared = rig.connectWithoutHeaders();
            int clients = 0;
            for (int size = 4_096; size >= 256; size /= 2) {
                while (settle(signed(shared, "client" + clients), size).getCode() == Code.OK) {
                    clients++;
                }
            }

            GrpcRig.assertStatus(settle(signed(shared, "further"), 256), Code.TOO_MANY_REQUESTS, "owner[user shop]");
            GrpcRig.assertStatus(settle(signed(shared, "bank", "other"), 256), Code.OK, "");
        }
    }

    private static Status settle(Channel channel, int bytes) throws InterruptedException {
        TelemetryCommand.Builder command = GrpcRig.settings(ClientType.SIMPLE_CONSUMER).toBuilder();
        command.getSettingsBuilder()
                .getSubscriptionBuilder()
                .getSubscriptionsBuilder(0)
                .getTopicBuilder()
                .setResourceNamespace("x".repeat(bytes));
        var stream = GrpcRig.telemetry(channel);
        stream.call.sendMessage(command.build());
        return stream.next().getStatus();
    }

    @Test
    void groupsQuotaShortensAReceive(@TempDir Path directory) throws Exception {
        try (GrpcRig rig = new GrpcRig(directory, new ManualClock())) {
            Channel channel = GrpcRig.withHeaders(rig.connectWithoutHeaders(), "client");
            var request = GrpcRig.receiveRequest(60_000, 0);
            set(rig, QuotaSubject.group(request.getGroup().getName()), Map.of(Limit.MESSAGES_OUT, 2L));
            for (int i = 0; i < 5; i++) {
                assertThat(GrpcRig.send(channel, GrpcRig.message("m" + i)).getCode())
                        .isEqualTo(Code.OK);
            }

            assertThat(GrpcRig.receive(channel, request).bodies()).hasSize(2);
            assertThat(GrpcRig.receive(channel, request).bodies()).isEmpty();
        }
    }

    @Test
    void usersQuotaLimitsConnectionsSendsAndReceives(@TempDir Path directory) throws Exception {
        Path credentials = Files.writeString(
                directory.resolve("credentials.json"),
                "{\"credentials\":[{\"accessKey\":\"shop\",\"secretKey\":\"secret\"}]}");
        Files.setPosixFilePermissions(credentials, PosixFilePermissions.fromString("rw-------"));
        try (GrpcRig rig = new GrpcRig(
                directory, Clock.system(), "clientSigned", "true", "credentialsFile", credentials.toString())) {
            set(rig, QuotaSubject.user("shop"), Map.of(Limit.CONNECTIONS, 1L, Limit.BYTES_OUT, 1L));
            ManagedChannel first = (ManagedChannel) rig.connectWithoutHeaders();
            Channel second = signed(rig.connectWithoutHeaders(), "second");

            assertThat(GrpcRig.send(signed(first, "first"), GrpcRig.message("one"))
                            .getCode())
                    .isEqualTo(Code.OK);
            GrpcRig.assertStatus(GrpcRig.send(second, GrpcRig.message("two")), Code.TOO_MANY_REQUESTS, "connections=1");
            first.shutdownNow();
            await().until(() -> GrpcRig.send(second, GrpcRig.message("two")).getCode() == Code.OK);

            GrpcRig.Received received = GrpcRig.receive(second, GrpcRig.receiveRequest(60_000, 0));
            assertThat(received.bodies()).isNotEmpty();
            set(rig, QuotaSubject.user("shop"), Map.of(Limit.BYTES_IN, 1L));
            assertThat(GrpcRig.send(second, GrpcRig.message("x".repeat(1_000))).getCode())
                    .isEqualTo(Code.OK);
            GrpcRig.assertStatus(GrpcRig.send(second, GrpcRig.message("three")), Code.TOO_MANY_REQUESTS, "bytesIn=1");
            assertThat(GrpcRig.receive(second, GrpcRig.receiveRequest(60_000, 0))
                            .bodies())
                    .isEmpty();
            assertThat(GrpcRig.ack(second, received.handle()).getStatus().getCode())
                    .isEqualTo(Code.OK);
        }
    }
}
