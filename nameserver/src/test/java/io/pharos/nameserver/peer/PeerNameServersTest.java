package io.pharos.nameserver.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.FileOps;
import io.pharos.nameserver.fence.FenceStore;
import io.pharos.nameserver.route.MinBrokerIdChange;
import io.pharos.nameserver.route.RouteEffects;
import io.pharos.nameserver.route.RouteMemory;
import io.pharos.nameserver.route.RouteSettings;
import io.pharos.nameserver.route.Routes;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.Signatures;
import io.pharos.protocol.extension.FenceDecision;
import io.pharos.protocol.extension.FenceKey;
import io.pharos.protocol.extension.GetDecisions;
import io.pharos.protocol.extension.ListFences;
import io.pharos.protocol.extension.PeerNews;
import io.pharos.protocol.extension.PeerReport;
import io.pharos.protocol.extension.SeenBroker;
import io.pharos.protocol.extension.Stamp;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Language;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a name server processes the responses of its peers. */
class PeerNameServersTest implements RouteEffects {
    private static final SeenBroker A = new SeenBroker("c", "a", 0, "a:1");
    private static final SeenBroker B = new SeenBroker("c", "b", 0, "b:1");
    private static final FenceDecision STOP = new FenceDecision(
            FenceKey.broker("c", "a"),
            new Stamp(1_700_000_000_000L, 0, "n2"),
            true,
            5,
            new FenceDecision.By("h:1", null),
            "drain",
            null);

    @TempDir
    private Path directory;

    private final ManualClock clock = new ManualClock();
    private final List<String> polled = new ArrayList<>();
    private final List<Request> requests = new ArrayList<>();
    private @Nullable Supplier<Credential> credential;
    private CompletableFuture<Command> response = new CompletableFuture<>();

    /** What the peer reports when it is queried. */
    private Build build = new Build("1.5.0", 8);

    private FenceStore store;
    private PeerNameServers peers;

    @BeforeEach
    void start() throws IOException {
        store = FenceStore.open(directory.resolve("n1"), FileOps.system(), clock, "n1");
        peers = newPeers();
    }

    @Test
    void peerDecisionsAreLearnedOnce() {
        respondWith(news("n2", STOP));
        peers.poll();
        peers.poll();

        assertThat(store.inForce()).containsExactly(STOP);
        assertThat(peers.learned()).isEqualTo(1);
        assertThat(entry().state()).isEqualTo("answering");
    }

    @Test
    void peerBeforeRelease15IsIgnoredAndRefusedUntilItsUpgrade() {
        GetDecisions poll = new GetDecisions(null);
        build = new Build("1.4.0", 7);
        respondWith(news("n2", STOP));
        peers.poll();

        assertThat(store.inForce()).isEmpty();
        assertThat(entry().state()).isEqualTo("too_old");
        assertThat(responseToPoll(poll, ExtFields.EMPTY).remark()).contains(Build.upgradePath());
        assertThat(responseToPoll(poll, Build.CURRENT.addTo(ExtFields.EMPTY)).code())
                .isZero();

        build = new Build("1.5.0", 8);
        assertThat(responseToPoll(poll, ExtFields.EMPTY).code())
                .as("before the next poll")
                .isZero();
        peers.poll();
        assertThat(store.inForce()).containsExactly(STOP);
    }

    @Test
    void aReplayedMessageBringsNothingBack() throws IOException {
        byte[] recorded = news("n2", STOP);
        respondWith(recorded);
        peers.poll();
        store.allow(List.of(STOP.key()), STOP.by(), "done");

        respondWith(recorded);
        peers.poll();

        assertThat(store.inForce()).isEmpty();
        assertThat(peers.learned()).isEqualTo(1);
    }

    @Test
    void withACredentialPollsAreSignedAndNeedMatchingSignedResponses() {
        Credential secret = new Credential("servers", "hush");
        credential = () -> secret;
        peers = newPeers();
        byte[] news = news("n2", STOP);

        refuses("no signature", nonce -> command(0, news));
        assertThat(Signatures.areSigned(requests.get(0).toExt(), requests.get(0).body(), secret))
                .isTrue();
        String earlier = String.valueOf(requests.get(0).toExt().get("nonce"));
        refuses("an answer to an earlier question", nonce -> signed(responseTo(earlier), news, secret));
        refuses("a guessed secret", nonce -> signed(responseTo(nonce), news, new Credential("servers", "guess")));
        refuses("another credential", nonce -> signed(responseTo(nonce), news, new Credential("others", "hush")));
        refuses("a question", nonce -> signed(new GetDecisions(nonce).toExt(), news, secret));
        refuses("another body", nonce -> withBody(signed(responseTo(nonce), news, secret), news("n2")));
        assertThat(peers.unsigned()).isEqualTo(6);

        exchange(nonce -> signed(responseTo(nonce), news, secret));
        assertThat(store.inForce()).containsExactly(STOP);
        assertThat(entry().state()).isEqualTo("answering");
    }

    @Test
    void withACredentialResponsesAreSigned() {
        Credential secret = new Credential("servers", "hush");
        credential = () -> secret;
        peers = newPeers();
        Reply reply = responseToPoll(new GetDecisions("n-1"), ExtFields.EMPTY);
        assertThat(Signatures.areSigned(reply.ext(), reply.body(), secret)).isTrue();
        assertThat(reply.ext().get("nonce")).isEqualTo("n-1");
        credential = null;
        peers = newPeers();
        assertThat(responseToPoll(new GetDecisions(null), ExtFields.EMPTY).ext().get("Signature"))
                .isNull();
    }

    private void refuses(String what, Function<String, Command> reply) {
        exchange(reply);
        assertThat(store.inForce()).as(what).isEmpty();
        assertThat(entry().state()).as(what).isEqualTo("unsigned");
    }

    /** Polls the peer, which responds with a command built from the request's nonce. */
    private void exchange(Function<String, Command> reply) {
        response = new CompletableFuture<>();
        peers.poll();
        Request poll = requests.get(requests.size() - 1);
        response.complete(reply.apply(String.valueOf(poll.toExt().get("nonce"))));
    }

    private static ExtFields responseTo(String nonce) {
        return GetDecisions.Answer.to(new GetDecisions(nonce)).toExt();
    }

    private static Command signed(ExtFields fields, byte[] body, Credential credential) {
        ExtFields all = Signatures.signed(fields, ByteBuffer.wrap(body), credential);
        return new Command(0, Language.JAVA, Command.VERSION, 7, 1, null, all, ByteBuffer.wrap(body));
    }

    private static Command withBody(Command signed, byte[] body) {
        return new Command(0, Language.JAVA, Command.VERSION, 7, 1, null, signed.ext(), ByteBuffer.wrap(body));
    }

    @Test
    void peerIsNotPolledWhileARequestIsPending() {
        peers.poll();
        peers.poll();
        assertThat(polled).hasSize(1);

        response.complete(command(0, news("n2")));
        peers.poll();
        assertThat(polled).hasSize(2);
    }

    @Test
    void unreachablePeerIsPolledAgainAndItsLastResponseAges() {
        respondWith(news("n2", STOP));
        peers.poll();
        clock.advance(Duration.ofSeconds(7));
        for (Throwable reason : List.of(new IOException("refused"), new TimeoutException("no answer"))) {
            response = CompletableFuture.failedFuture(reason);
            peers.poll();

            assertThat(entry()).isEqualTo(new PeerReport.Entry("n2:9876", "absent", 7_000L, List.of(), List.of()));
        }
        assertThat(store.inForce()).as("what was learned holds").containsExactly(STOP);

        respondWith(news("n2"));
        peers.poll();
        assertThat(entry().state()).isEqualTo("answering");
    }

    @Test
    void apacheNameServerIsPolledWithBackoff() {
        response = CompletableFuture.completedFuture(command(3, new byte[0]));
        peers.poll();
        peers.poll();
        clock.advance(Duration.ofMinutes(5).minusNanos(1));
        peers.poll();
        assertThat(polled).hasSize(1);
        assertThat(entry().state()).isEqualTo("unsupported");

        clock.advance(Duration.ofNanos(1));
        respondWith(news("n2", STOP));
        peers.poll();
        assertThat(store.inForce()).containsExactly(STOP);
    }

    @Test
    void ownAddressIsPolledWithBackoff() {
        respondWith(news("n1", STOP));
        peers.poll();
        peers.poll();

        assertThat(polled).hasSize(1);
        assertThat(entry().state()).isEqualTo("itself");
        assertThat(store.size()).isZero();
    }

    @Test
    void bodyOfAnErrorResponseIsIgnored() {
        response = CompletableFuture.completedFuture(command(16, news("n2", STOP)));
        peers.poll();

        assertThat(entry().state()).isEqualTo("refusing");
        assertThat(store.size()).isZero();
    }

    @Test
    void oneBadEntryRefusesTheWholeMessageAndIsCounted() {
        String good = new String(news("n2", STOP), StandardCharsets.UTF_8);
        List<String> bad = List.of(
                "",
                "\0",
                "[]",
                "{}",
                "{\"node\":\"n2\",\"now\":1}",
                good.replace("\"n2\"", "\"N 2\""),
                good.replace("\"now\":5", "\"now\":-5"),
                good.replace("\"brokerName\":\"a\"", "\"brokerName\":\"a/b\""),
                good.replace("1700000000000-0-n2", "17000000000000-0-n2"),
                good.replace("\"address\":\"a:1\"", "\"address\":\"a\""),
                good.replace("\"brokerId\":0,", ""),
                good.replace("\"brokers\":[", "\"brokers\":[7,"),
                good + good,
                good.substring(0, good.length() - 1));
        for (String body : bad) {
            respondWith(body.getBytes(StandardCharsets.UTF_8));
            peers.poll();

            assertThat(entry().state()).as(body).isEqualTo("malformed");
            assertThat(store.size()).isZero();
        }
        assertThat(peers.malformed()).isEqualTo(bad.size());
    }

    @Test
    void oversizedMergeIsRejectedAndKeepsLocalDecisions() throws IOException {
        store.merge(List.of(STOP));
        FenceDecision[] many = IntStream.range(0, FenceStore.MAX_DECISIONS)
                .mapToObj(i -> new FenceDecision(FenceKey.topic("t" + i), STOP.stamp(), true, 5, STOP.by(), "", null))
                .toArray(FenceDecision[]::new);
        respondWith(news("n2", many));
        peers.poll();

        assertThat(entry().state()).isEqualTo("not_stored");
        assertThat(store.inForce()).containsExactly(STOP);
    }

    @Test
    void failedMergeIsRetried() throws IOException {
        Files.writeString(directory.resolve("n1"), "in the way");
        respondWith(news("n2", STOP));
        peers.poll();
        assertThat(entry().state()).isEqualTo("not_stored");
        assertThat(store.size()).isZero();

        Files.delete(directory.resolve("n1"));
        peers.poll();
        assertThat(store.inForce()).containsExactly(STOP);
    }

    @Test
    void divergenceIsReportedFromTheSecondPollUntilPeersAgree() {
        respondWith(seen(A));
        peers.poll();
        assertThat(entry().missingHere()).isEmpty();

        respondWith(seen(A, B));
        peers.poll();
        assertThat(entry().missingHere()).containsExactly(A);
        peers.poll();
        assertThat(entry().missingHere()).containsExactly(A, B);
        List<String> numbers = new ArrayList<>();
        peers.forEach((address, answering, ahead, here, there) ->
                numbers.add(address + " " + answering + " " + here + " " + there));
        assertThat(numbers).containsExactly("n2:9876 true 2 0");

        respondWith(seen());
        peers.poll();
        assertThat(entry().missingHere()).isEmpty();
    }

    @Test
    void noDivergenceForAnUnreachablePeerOrOneWithTooManyBrokers() {
        respondWith(seen(A));
        peers.poll();
        peers.poll();
        assertThat(entry().missingHere()).containsExactly(A);

        response = CompletableFuture.failedFuture(new IOException("refused"));
        peers.poll();
        assertThat(entry().missingHere()).isEmpty();

        respondWith(seen(A));
        peers.poll();
        assertThat(entry().missingHere()).as("it counts anew").isEmpty();
        respondWith(new PeerNews("n2", 5, List.of(), null).encode());
        peers.poll();
        peers.poll();
        assertThat(entry().missingHere()).isEmpty();
    }

    @Test
    void clockSkewIsReportedAndLosesNoDecision() {
        long ahead = Duration.ofDays(400).toMillis();
        respondWith(new PeerNews("n2", clock.wallMillis() + ahead, List.of(STOP), List.of()).encode());
        peers.poll();

        assertThat(store.inForce()).containsExactly(STOP);
        peers.forEach((address, answering, difference, here, there) ->
                assertThat(difference).isEqualTo(Duration.ofDays(400)));
    }

    @Override
    public void minBrokerIdChanged(MinBrokerIdChange change) {
        throw new AssertionError("no broker is here");
    }

    @Override
    public void closeSilentConnection(long connectionId) {
        throw new AssertionError("no broker is here");
    }

    private PeerReport.Entry entry() {
        return peers.report().fellows().get(0);
    }

    private void respondWith(byte[] body) {
        response = CompletableFuture.completedFuture(command(0, body));
    }

    private Reply responseToPoll(GetDecisions poll, ExtFields fields) {
        return peers.respond(poll, fields).toCompletableFuture().join();
    }

    private static byte[] news(String node, FenceDecision... decisions) {
        return new PeerNews(node, 5, List.of(decisions), List.of(A)).encode();
    }

    private static byte[] seen(SeenBroker... brokers) {
        return new PeerNews("n2", 5, List.of(), Stream.of(brokers).toList()).encode();
    }

    private static Command command(int code, byte[] body) {
        return new Command(code, Language.JAVA, Command.VERSION, 7, 1, null, ExtFields.EMPTY, ByteBuffer.wrap(body));
    }

    private PeerNameServers newPeers() {
        Routes routes = new Routes(
                clock,
                Runnable::run,
                RouteSettings.DEFAULT,
                this,
                (route, strict) -> new byte[0],
                RouteMemory.of(1L << 30, 1 << 20),
                "run");
        return new PeerNameServers(
                List.of("n2:9876"),
                (address, request) -> {
                    if (request.spec().equals(ListFences.SPEC)) {
                        return CompletableFuture.completedFuture(new Command(
                                0,
                                Language.JAVA,
                                Command.VERSION,
                                7,
                                1,
                                null,
                                build.addTo(ExtFields.EMPTY),
                                Command.NO_BODY));
                    }
                    polled.add(address);
                    requests.add(request);
                    return response;
                },
                credential,
                store,
                routes,
                clock,
                Runnable::run);
    }
}
