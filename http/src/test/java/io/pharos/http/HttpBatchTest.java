package io.pharos.http;

import static io.pharos.http.TwoGroups.field;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.broker.core.memory.MemoryPool;
import io.pharos.http.ApiClient.Reply;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.ForwardBatch;
import io.pharos.protocol.internal.replication.RelayRequest;
import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches that one broker forwards to another, that are too many, or that are stored in part. */
@Tag(Tags.INTEGRATION)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpBatchTest {
    private static final List<String> TWENTY =
            IntStream.range(0, 20).mapToObj(n -> "m" + n).toList();

    private TwoGroups groups;
    private ApiClient a;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        groups = new TwoGroups(directory);
        a = groups.a;
    }

    @AfterAll
    void stop() {
        groups.close();
    }

    private double batchesAtB() {
        return ApiClient.metric(groups.node("b"), "rocketmq_rpc_latency_milliseconds", "forward_batch");
    }

    /** With the larger size, the batch exceeds what one call carries, and its rest follows singly. */
    @ParameterizedTest
    @ValueSource(ints = {1, 7_900})
    void forwardedBatchIsOneCallAndKeepsTheOrderOfItsKey(int bytes) {
        String name = "forwarded-" + bytes;
        groups.topicOnB(name);
        List<String> texts =
                IntStream.range(0, 1_000).mapToObj(n -> n + "x".repeat(bytes)).toList();
        double calls = batchesAtB();

        Reply sent = a.batch(
                name,
                texts.stream().map(text -> "{'key':'k','text':'" + text + "'}").toArray(String[]::new));

        assertThat(sent.ok().json().findValuesAsText("id")).hasSize(1_000).doesNotHaveDuplicates();
        await().until(() -> batchesAtB() == calls + 1);
        var received = a.receive(name, name, 1_000);
        assertThat(field("text", received)).isEqualTo(texts);
        a.extend(name, name, field("receipt", received), 60).ok();
        a.ack(name, name, field("receipt", received)).ok();
        await().until(() -> batchesAtB() == calls + 3);
        assertThat(groups.admin.groups().describe(name).lag()).hasValue(0);
    }

    @Test
    void backfillThroughTheWrongBrokerIsRefusedWholeAndHarmsNoOtherClient() {
        groups.topicOnB("backfill");
        groups.topicOnB("bystander");
        String batch = "{'messages':[" + String.join(",", Collections.nCopies(1_000, "{'text':'x'}")) + "]}";

        List<CompletableFuture<Reply>> batches = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            batches.add(a.post(Operation.BATCH, "", "backfill", batch));
        }
        do {
            a.send("bystander", "x").ok();
            a.ack("bystander", "bystander", field("receipt", a.receive("bystander", "bystander", 1)))
                    .ok();
        } while (!batches.stream().allMatch(CompletableFuture::isDone));

        Map<Boolean, List<Reply>> stored = batches.stream()
                .map(CompletableFuture::join)
                .collect(Collectors.partitioningBy(reply -> reply.status() == 200));
        assertThat(stored.get(false))
                .allSatisfy(
                        reply -> reply.refused(ProblemCode.TOO_MANY_REQUESTS).storedNothing());
        assertThat(a.backlog("counter", "backfill").ok().json().get("messages").asLong())
                .isPositive()
                .isEqualTo(1_000L * stored.get(true).size());
        await().until(() -> groups.memoryOfA.reserve(MemoryPool.Use.GRPC_CALLS).usedBytes() == 0);
    }

    @Test
    void emptyListsSucceed() {
        groups.topicOnB("empty");

        for (Reply reply : List.of(
                a.batch("empty"), a.ack("empty", "empty", List.of()), a.extend("empty", "empty", List.of(), 1))) {
            assertThat(reply.ok().json().required("results")).isEmpty();
        }
    }

    @Test
    void brokerRefusesABatchThatItCannotServeBeforeAnyEntry() {
        RelayRequest pull =
                new RelayRequest(0, "127.0.0.1:1", List.of(), Command.request(11, 0, ExtFields.EMPTY, Command.NO_BODY));
        RelayRequest send = new RelayRequest(
                0, "127.0.0.1:1", List.of(), Command.request(310, 0, ExtFields.EMPTY, Command.NO_BODY));

        for (ForwardBatch.Entry entry : List.of(new ForwardBatch.Entry(-1, pull), new ForwardBatch.Entry(0, send))) {
            assertThat(groups.call("b", new ForwardBatch(List.of(entry))).code())
                    .isEqualTo(ResponseCode.INVALID_PARAMETER);
        }
    }

    @Test
    void partlyStoredBatchInvitesARetryOnlyIfThatStoresNothingTwice() throws Exception {
        groups.admin.topics().create("partial", 4, Map.of("dedup.window", "10m"));
        String[] plain =
                TWENTY.stream().map("{'text':'%1$s','key':'%1$s'}"::formatted).toArray(String[]::new);
        String[] idempotent = TWENTY.stream()
                .map("{'text':'%1$s','key':'%1$s','idempotencyKey':'%1$s'}"::formatted)
                .toArray(String[]::new);
        a.batch("partial", plain).ok();

        groups.node("b").stop();
        try {
            Reply partly = a.batch("partial", plain).refused(ProblemCode.PARTLY_STORED);

            assertThat(partly.json().get("results").findValuesAsText("ok")).containsOnly("true", "false");
            assertThat(partly.json().get("results").findValuesAsText("code")).containsOnly("unavailable");
            a.batch("partial", idempotent).refused(ProblemCode.UNAVAILABLE);
            String ofB =
                    plain[partly.json().get("results").findValuesAsText("ok").indexOf("false")];
            a.batch("partial", ofB, ofB).refused(ProblemCode.UNAVAILABLE);
        } finally {
            groups.startB();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            python | python3 | # With idempotency | call("/topics/python/batch", json.loads('%s'))
            php    | php     | call('/topics/     | call('/topics/php/batch', json_decode('%s', true));
            """)
    void guidesProgramRepeatsOnlyWhatHasFailed(
            String language, String program, String end, String send, @TempDir Path directory) throws Exception {
        Prerequisites.requirePrograms("the HTTP guide's examples", program);
        groups.admin.topics().create(language, 4);
        String batch = TWENTY.stream()
                .map("{\"text\":\"%1$s\",\"key\":\"%1$s\"}"::formatted)
                .collect(Collectors.joining(",", "{\"messages\":[", "]}"));
        a.post(Operation.BATCH, "", language, batch).join().ok();
        a.ack(language, language, field("receipt", a.receive(language, language, 20)))
                .ok();
        String example = TwoGroups.example(language).replace(":8082", ":" + a.port());
        Path script = Files.writeString(
                directory.resolve("mailer"), example.substring(0, example.indexOf(end)) + send.formatted(batch));
        double partial = ApiClient.metric(groups.node("a"), "pharos_http_requests", "partly_stored");

        groups.node("b").stop();
        Process process = new ProcessBuilder(program, script.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
        try {
            try {
                await().until(() ->
                        ApiClient.metric(groups.node("a"), "pharos_http_requests", "partly_stored") > partial);
            } finally {
                groups.startB();
            }
            assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }

        assertThat(directory.resolve("output")).isEmptyFile();
        assertThat(field("text", a.receive(language, language, 20))).containsExactlyInAnyOrderElementsOf(TWENTY);
        assertThat(a.backlog(language, language).field("messages")).isEqualTo("20");
    }
}
