package io.pharos.broker.state.registration;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.config.BrokerIdentity;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.protocol.route.KvTable;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Connection;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests the registrar against name servers without sockets, with a manual clock. */
class RegistrarTest {
    private static final String HANGING_HOST = "silent";
    private static final Duration MOMENT = Duration.ofMillis(60);

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private final Topics topics = new Topics();
    private final List<String> orderTables = new ArrayList<>();
    private final NameServerCalls calls = new NameServerCalls();
    private final Map<String, FakeNameServer> servers = new LinkedHashMap<>();
    private Set<String> lookedUp = Set.of();

    @Test
    void registersAtOnceWithAllAndAgainEveryPeriodWithHeartbeatsBetween() {
        FakeNameServer one = server("ns1:9876");
        FakeNameServer two = server("ns2:9876");
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        assertThat(one.takeRequests()).containsExactly("connected", "103 6");
        assertThat(two.takeRequests()).containsExactly("connected", "103 6");
        RegisterBroker header = Objects.requireNonNull(one.header);
        assertThat(header.brokerAddr()).isEqualTo("b:10911");
        assertThat(header.heartbeatTimeoutMillis()).isNull();
        assertThat(header.enableActingMaster()).isFalse();

        advance(Duration.ofSeconds(30));
        assertThat(one.takeRequests()).containsExactly("322", "322", "322", "322", "322", "103 6");
        NameServerStatus status = registrar.status().get(0);
        assertThat(status.address()).isEqualTo("ns1:9876");
        assertThat(status.registered()).isTrue();
        assertThat(status.registrations()).isEqualTo(2);
        assertThat(status.lastSuccess()).isEqualTo(clock.wallMillis());
        assertThat(status.failure()).isNull();
        assertThat(status.lastBytes()).isPositive();
    }

    @Test
    void burstOfChangesIsOneRegistrationAndNeverTwoAreInFlight() {
        FakeNameServer server = server("ns1:9876");
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        server.takeRequests();
        server.waiting = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            topics.put(Topics.topic("t" + i, 6));
            registrar.changed("t" + i);
        }
        advance(Duration.ofMillis(49));
        assertThat(server.waiting).isEmpty();
        advance(Duration.ofMillis(1));
        assertThat(server.waiting).hasSize(1);

        topics.put(Topics.topic("late", 6));
        registrar.changed("late");
        advance(Duration.ofSeconds(1));
        assertThat(server.waiting).hasSize(1);
        server.respondToAll();
        advance(Duration.ZERO);
        server.respondToAll();
        advance(Duration.ZERO);
        assertThat(server.takeRequests()).containsExactly("103 106", "103 107");
        assertThat(server.maxInFlight).isEqualTo(1);
        assertThat(server.topics).hasSize(107);
    }

    @Test
    void deadAndHangingNameServersDelayNoOther() {
        FakeNameServer dead = server("dead:1");
        FakeNameServer hanging = server("hanging:1");
        FakeNameServer good = server("good:1");
        dead.mode = FakeNameServer.Mode.DOWN;
        hanging.mode = FakeNameServer.Mode.UNRESPONSIVE;
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        for (int i = 0; i < 5; i++) {
            good.takeRequests();
            topics.put(Topics.topic("t" + i, 6));
            registrar.changed("t" + i);
            advance(MOMENT);
            assertThat(good.takeRequests()).hasSize(1);
        }
        assertThat(good.topics).hasSize(11);
        assertThat(registrar.status().get(0).failure()).isEqualTo("refused");
        assertThat(registrar.status().get(0).registered()).isFalse();

        advance(Duration.ofSeconds(60));
        assertThat(registrar.status().get(1).failure()).isEqualTo("no answer");
        assertThat(dead.requests).hasSizeBetween(50, 150);
        assertThat(hanging.requests).hasSizeBetween(4, 8);
        dead.mode = FakeNameServer.Mode.HEALTHY;
        hanging.mode = FakeNameServer.Mode.HEALTHY;
        advance(Duration.ofSeconds(1));
        assertThat(dead.topics).hasSize(11);
        advance(Duration.ofSeconds(24));
        assertThat(hanging.topics).hasSize(11);
    }

    @Test
    void waitForARegistrationIsBoundedForUnresponsiveNameServers() {
        FakeNameServer dead = server("dead:1");
        FakeNameServer slow = server("slow:1");
        FakeNameServer good = server("good:1");
        dead.mode = FakeNameServer.Mode.DOWN;
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        slow.waiting = new ArrayList<>();

        topics.put(Topics.topic("new", 6));
        registrar.changed("new");
        CompletableFuture<Void> registered = registrar.announced(Duration.ofSeconds(2));
        advance(Duration.ZERO);
        assertThat(good.topics).containsKey("new");
        assertThat(registered).isNotDone();
        slow.respondToAll();
        advance(Duration.ZERO);
        assertThat(slow.topics).containsKey("new");
        assertThat(registered).isCompleted();

        slow.mode = FakeNameServer.Mode.UNRESPONSIVE;
        topics.put(Topics.topic("newer", 6));
        registrar.changed("newer");
        CompletableFuture<Void> given = registrar.announced(Duration.ofSeconds(2));
        advance(Duration.ofMillis(1_999));
        assertThat(given).isNotDone();
        advance(Duration.ofMillis(1));
        assertThat(given).isCompleted();
        assertThat(registrar.announced(Duration.ofSeconds(2))).isNotDone();
    }

    @Test
    void waitForARegistrationIncludesTheFirstLookupAndConnection() {
        FakeNameServer server = server("10.0.0.1:9876");
        server.waiting = new ArrayList<>();
        lookedUp = Set.of("10.0.0.1");
        Registrar registrar = registrar(RegistrarSettings.DEFAULT, topics);
        registrar.startBehind(List.of("ns:9876"));
        CompletableFuture<Void> registered = registrar.announced(Duration.ofSeconds(2));
        advance(MOMENT);
        assertThat(registered).isNotDone();
        server.respondToAll();
        advance(MOMENT);
        assertThat(registered).isNotDone();

        server.respondToAll();
        advance(Duration.ZERO);
        assertThat(server.topics).hasSize(6);
        assertThat(registered).isCompleted();
    }

    @Test
    void aRestartedNameServerIsRegisteredWithWithinASecond() {
        FakeNameServer server = server("ns1:9876");
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        advance(Duration.ofSeconds(7));
        server.restart();
        assertThat(server.topics).isEmpty();
        advance(MOMENT);
        assertThat(server.topics).hasSize(6);

        server.mode = FakeNameServer.Mode.DOWN;
        server.restart();
        advance(Duration.ofMinutes(10));
        assertThat(registrar.status().get(0).registered()).isFalse();
        server.mode = FakeNameServer.Mode.HEALTHY;
        advance(Duration.ofSeconds(1));
        assertThat(server.topics).hasSize(6);
        assertThat(registrar.status().get(0).registered()).isTrue();
    }

    @Test
    void nameServerThatForgotTheBrokerIsUpdatedAtTheNextHeartbeatOnce() {
        FakeNameServer server = server("ns1:9876");
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        server.takeRequests();
        server.forget();
        advance(Duration.ofSeconds(5));
        assertThat(server.takeRequests()).containsExactly("322", "103 6");
        assertThat(server.topics).hasSize(6);
        assertThat(registrar.status().get(0).failure()).contains("another version");

        // One that never remembers gets no more than a heartbeat and the periodic registration.
        advance(Duration.ofSeconds(5));
        server.takeRequests();
        for (int i = 0; i < 12; i++) {
            server.forget();
            advance(Duration.ofSeconds(5));
        }
        assertThat(server.takeRequests().stream().filter(request -> request.startsWith("103")))
                .hasSize(2);
    }

    @Test
    void aRefusedRegistrationIsTriedAgainWithPausesOnTheSameConnection() {
        FakeNameServer server = server("ns1:9876");
        server.mode = FakeNameServer.Mode.REFUSING;
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        advance(Duration.ofMinutes(2));
        List<String> received = server.takeRequests();
        assertThat(received.stream().filter("connected"::equals)).hasSize(1);
        assertThat(received).hasSizeBetween(8, 20);
        assertThat(registrar.status().get(0).failure()).contains("code 1").contains("not you");
        server.mode = FakeNameServer.Mode.HEALTHY;
        advance(Duration.ofSeconds(30));
        assertThat(server.topics).hasSize(6);
    }

    @Test
    void refusalKeepsItsRemedyButIsBounded() {
        FakeNameServer server = server("ns1:9876");
        server.mode = FakeNameServer.Mode.REFUSING;
        server.refusal = "cause ".repeat(50) + "; run 'pharos broker add b --keep-data'";
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        advance(Duration.ofMinutes(1));
        assertThat(registrar.status().get(0).failure()).endsWith(server.refusal);

        server.refusal = "line\n".repeat(1_000);
        advance(Duration.ofMinutes(1));
        assertThat(registrar.status().get(0).failure()).hasSize(603).doesNotContain("\n");
    }

    @Test
    void aStateThatCannotBeReadIsTriedAgain() {
        FakeNameServer server = server("ns1:9876");
        boolean[] broken = {true};
        Supplier<BrokerState> state = () -> {
            if (broken[0]) {
                throw new IllegalStateException("not loaded");
            }
            return topics.get();
        };
        Registrar registrar = registrar(RegistrarSettings.DEFAULT, state);
        registrar.start(servers.keySet());
        advance(Duration.ZERO);
        assertThat(registrar.status().get(0).failure()).contains("not loaded");
        broken[0] = false;
        advance(Duration.ofSeconds(1));
        assertThat(server.topics).hasSize(6);
    }

    @Test
    void thePermissionOfTheBrokerIsCombinedAndAllElseKept() {
        FakeNameServer server = server("ns1:9876");
        TopicConfig special = new TopicConfig("special", 3, 5, 7, 2, true, "MULTI_TAG", Map.of("k", "v"));
        topics.put(special);
        topics.put(Topics.topic("writeOnly", 2));
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        assertThat(server.topics.get("special")).isEqualTo(special);

        topics.permission(4);
        registrar.changed();
        advance(MOMENT);
        assertThat(server.topics.get("special"))
                .isEqualTo(new TopicConfig("special", 3, 5, 4, 2, true, "MULTI_TAG", Map.of("k", "v")));
        assertThat(server.topic("writeOnly").permission()).isZero();

        topics.permission(6);
        registrar.changed();
        advance(MOMENT);
        assertThat(server.topics.get("special")).isEqualTo(special);
        assertThat(server.topic("writeOnly").permission()).isEqualTo(2);
    }

    @Test
    void changeWhoseVersionWasSentEarlierIsStillApplied() {
        FakeNameServer server = server("ns1:9876");
        putThousandTopics();
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        topics.put(Topics.topic("t1", 4));
        topics.put(Topics.topic("t2", 4));
        registrar.changed("t1");
        advance(MOMENT);
        registrar.changed("t2");
        advance(MOMENT);
        assertThat(server.topic("t1").permission()).isEqualTo(4);
        assertThat(server.topic("t2").permission()).isEqualTo(4);
        assertThat(server.takeRequests()).containsExactly("connected", "103 1006", "103 1", "103 1");
        advance(Duration.ofSeconds(5));
        assertThat(server.takeRequests()).containsExactly("322");
    }

    @Test
    void aTopicThatIsSentAloneHasThePermissionOfTheBrokerToo() {
        FakeNameServer server = server("ns1:9876");
        putThousandTopics();
        topics.permission(4);
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        topics.put(Topics.topic("t7", 7));
        registrar.changed("t7");
        advance(MOMENT);
        assertThat(server.takeRequests()).containsExactly("connected", "103 1006", "103 1");
        assertThat(server.topic("t7").permission()).isEqualTo(4);
    }

    @Test
    void deletionOfATopicThatWasSentAloneIsRegisteredLikeAnyOther() {
        FakeNameServer server = server("ns1:9876");
        putThousandTopics();
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        topics.put(Topics.topic("new", 6));
        registrar.changed("new");
        advance(MOMENT);
        topics.remove("new");
        registrar.changed("new");
        advance(MOMENT);
        assertThat(server.takeRequests())
                .containsExactly("connected", "103 1006", "103 1", "103 1006", "103 1006", "103 1006");
    }

    @Test
    void severalChangedTopicsCauseAFullRegistration() {
        FakeNameServer server = server("ns1:9876");
        putThousandTopics();
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        for (String name : List.of("one", "two")) {
            topics.put(Topics.topic(name, 6));
            registrar.changed(name);
        }
        advance(MOMENT);
        assertThat(server.takeRequests()).containsExactly("connected", "103 1006", "103 1008");
    }

    @Test
    void changedTopicIsNotSentAloneIfPartsAreDisabled() {
        FakeNameServer server = server("ns1:9876");
        putThousandTopics();
        Registrar registrar = start(RegistrarSettings.DEFAULT.withSize(
                RegistrarSettings.DEFAULT.size().withoutParts()));
        topics.put(Topics.topic("new", 6));
        registrar.changed("new");
        advance(MOMENT);
        assertThat(server.takeRequests()).containsExactly("connected", "103 1006", "103 1007");
    }

    @Test
    void aDeletedTopicIsMissingFromSeveralRegistrationsInARow() {
        FakeNameServer server = server("ns1:9876");
        topics.put(Topics.topic("t", 6));
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        server.takeRequests();
        topics.remove("t");
        registrar.changed("t");
        advance(MOMENT);
        assertThat(server.takeRequests()).containsExactly("103 6", "103 6", "103 6");
    }

    @Test
    void registrationThatDoesNotFitIsDeflatedOrSplit() {
        FakeNameServer server = server("ns1:9876");
        for (int i = 0; i < 94; i++) {
            topics.put(Topics.topic("topic-with-a-long-name-" + i, 6));
        }
        Registrar registrar = start(RegistrarSettings.DEFAULT.withSize(new RegistrarSettings.Size(10_000, 40, 1_000)));
        assertThat(server.takeRequests()).containsExactly("connected", "103 100 deflated");
        assertThat(server.topics).hasSize(100);

        // The deflated form lacks the flag, and nothing may be lost.
        topics.put(new TopicConfig("unit", 4, 4, 6, 1, false, "SINGLE_TAG", Map.of()));
        registrar.changed();
        advance(MOMENT);
        assertThat(server.takeRequests()).containsExactly("103 40", "103 40", "103 21");
        assertThat(server.topic("unit").sysFlag()).isEqualTo(1);

        topics.permission(4);
        registrar.changed();
        advance(MOMENT);
        assertThat(server.topics.values()).allMatch(topic -> topic.permission() == 4);
        server.takeRequests();
        advance(Duration.ofSeconds(5));
        assertThat(server.takeRequests()).containsExactly("322");
        assertThat(server.maxInFlight).isEqualTo(1);
    }

    @Test
    void aTopicThatFitsIntoNoFrameIsNamed() {
        server("ns1:9876");
        topics.put(new TopicConfig("huge", 4, 4, 6, 1, false, "SINGLE_TAG", Map.of("k", "v".repeat(20_000))));
        Registrar registrar = start(RegistrarSettings.DEFAULT.withSize(new RegistrarSettings.Size(10_000, 40, 1_000)));
        assertThat(registrar.status().get(0).failure()).contains("topic[huge]").contains("10000 bytes");
    }

    @Test
    void tableOfOrderedTopicsIsPassedOnWithEachRegistration() {
        FakeNameServer server = server("ns1:9876");
        server.orderTopics = new KvTable(new TreeMap<>(Map.of("t", "b:4"))).encode();
        start(RegistrarSettings.DEFAULT);
        advance(Duration.ofSeconds(30));
        assertThat(orderTables).containsExactly("{t=b:4}", "{t=b:4}");
        server.orderTopics = new byte[] {'['};
        topics.put(Topics.topic("t", 6));
        advance(Duration.ofSeconds(30));
        assertThat(server.topics).containsKey("t");
    }

    @Test
    void requestsAreSignedWhenThereIsACredential() {
        FakeNameServer server = server("ns1:9876");
        start(RegistrarSettings.DEFAULT.signedWith(() -> new Credential("broker", "hush")));
        assertThat(server.topics).hasSize(6);
        assertThat(server.signed).isTrue();
    }

    @Test
    void unregistersFromAllInParallelWithinTheTimeout() {
        FakeNameServer good = server("good:1");
        FakeNameServer hanging = server("hanging:1");
        FakeNameServer dead = server("dead:1");
        dead.mode = FakeNameServer.Mode.DOWN;
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        hanging.mode = FakeNameServer.Mode.UNRESPONSIVE;
        CompletableFuture<Farewell> result = registrar.unregister(Duration.ofSeconds(3));
        advance(Duration.ZERO);
        assertThat(good.takeRequests()).contains("104");
        assertThat(result).isNotDone();
        advance(Duration.ofSeconds(3));
        assertThat(result).isCompleted();
        assertThat(result.join().told()).containsExactly("good:1");
        assertThat(result.join().untold()).containsKeys("hanging:1", "dead:1");
        assertThat(result.join().untold().get("hanging:1")).contains("3000 ms");

        registrar.changed();
        advance(Duration.ofMinutes(2));
        assertThat(good.takeRequests()).isEmpty();
        assertThat(good.connections() + hanging.connections()).isZero();
        assertThat(registrar.status()).noneMatch(NameServerStatus::registered);
    }

    @Test
    void unregistersAfterTheRegistrationInFlight() {
        FakeNameServer server = server("ns1:9876");
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        server.waiting = new ArrayList<>();
        registrar.changed();
        advance(MOMENT);
        server.takeRequests();
        CompletableFuture<Void> registered = registrar.announced(Duration.ofSeconds(2));
        advance(Duration.ZERO);
        assertThat(registered).isNotDone();
        CompletableFuture<Farewell> result = registrar.unregister(Duration.ofSeconds(3));
        advance(Duration.ZERO);
        assertThat(server.waiting).hasSize(1);
        assertThat(registered).as("a caller that waits for the registration").isCompleted();
        server.respondToAll();
        advance(Duration.ZERO);
        server.respondToAll();
        advance(Duration.ZERO);
        assertThat(server.takeRequests()).containsExactly("103 6", "104");
        assertThat(result.join().told()).containsExactly("ns1:9876");
    }

    @Test
    void connectionThatOpensAfterTheUnregisterTimeoutIsClosedUnused() {
        FakeNameServer server = server("ns1:9876");
        server.waiting = new ArrayList<>();
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        CompletableFuture<Farewell> result = registrar.unregister(Duration.ofSeconds(3));
        advance(Duration.ofSeconds(3));
        assertThat(result.join().untold()).containsKey("ns1:9876");

        server.respondToAll();
        advance(Duration.ZERO);
        server.respondToAll();
        advance(Duration.ZERO);
        assertThat(server.connections()).isZero();
        assertThat(server.takeRequests()).isEmpty();
    }

    @Test
    void theListOfNameServersCanChange() {
        FakeNameServer one = server("ns1:1");
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        one.takeRequests();
        FakeNameServer two = server("ns2:1");
        registrar.nameServers(List.of("ns2:1"));
        advance(Duration.ZERO);
        assertThat(one.takeRequests()).containsExactly("104");
        assertThat(one.connections()).isZero();
        assertThat(two.topics).hasSize(6);
        assertThat(registrar.status()).extracting(NameServerStatus::address).containsExactly("ns2:1");
    }

    @Test
    void nameServerThatIsAddedAgainWaitsForTheUnregistration() {
        FakeNameServer server = server("ns1:1");
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        server.takeRequests();
        List<Runnable> unregistration = new ArrayList<>();
        server.waiting = unregistration;
        registrar.nameServers(List.of());
        advance(Duration.ZERO);
        server.waiting = null;
        registrar.nameServers(List.of("ns1:1"));
        registrar.nameServers(List.of());
        registrar.nameServers(List.of("ns1:1"));
        advance(MOMENT);
        unregistration.forEach(Runnable::run);
        advance(MOMENT);
        assertThat(server.takeRequests()).containsExactly("104", "connected", "103 6");
    }

    @Test
    void newRoleEndsThePauseAfterARejection() {
        FakeNameServer server = server("ns1:1");
        server.mode = FakeNameServer.Mode.REFUSING;
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        server.mode = FakeNameServer.Mode.HEALTHY;
        registrar.registerNow();
        advance(Duration.ZERO);
        assertThat(server.topics).hasSize(6);
    }

    @Test
    void lateRejectionOfAnEarlierRoleCausesNoPause() {
        FakeNameServer server = server("ns1:1");
        Registrar registrar = start(RegistrarSettings.DEFAULT);
        server.waiting = new ArrayList<>();
        registrar.role(2, null, response -> {});
        advance(MOMENT);
        registrar.role(1, null, response -> {});
        registrar.registerNow();
        advance(Duration.ZERO);
        server.mode = FakeNameServer.Mode.REFUSING;
        server.respondToAll();
        server.mode = FakeNameServer.Mode.HEALTHY;
        server.waiting = null;
        advance(Duration.ZERO);
        assertThat(Objects.requireNonNull(server.header).brokerId()).isEqualTo(1);
    }

    @Test
    void nameThatResolvesToAnotherHostIsFollowed() {
        FakeNameServer server = server("ns1:9876");
        lookedUp = Set.of("10.0.0.1", "10.0.0.2");
        start(RegistrarSettings.DEFAULT);
        advance(Duration.ofMinutes(3));
        assertThat(server.takeRequests().stream().filter("connected"::equals)).hasSize(1);
        lookedUp = Set.of("10.0.0.2");
        advance(Duration.ofSeconds(30));
        assertThat(server.takeRequests()).doesNotContain("connected");
        server.host = "10.0.0.2";
        advance(Duration.ofSeconds(31));
        assertThat(server.takeRequests()).contains("connected");
        assertThat(server.connections()).isEqualTo(1);
        advance(Duration.ofMinutes(3));
        assertThat(server.takeRequests()).doesNotContain("connected");
    }

    @Test
    void eachAddressOfANameIsANameServerUntilItIsGoneFromItForGood() {
        FakeNameServer one = server("10.0.0.1:9876");
        FakeNameServer two = server("10.0.0.2:9876");
        lookedUp = Set.of("10.0.0.1", "10.0.0.2");
        Registrar registrar = registrar(RegistrarSettings.DEFAULT, topics);
        registrar.startBehind(List.of("ns:9876"));
        assertThat(registrar.status())
                .as("before the name is looked up")
                .extracting(NameServerStatus::registered)
                .containsExactly(false);
        advance(Duration.ZERO);
        assertThat(one.topics).hasSize(6);
        assertThat(two.topics).hasSize(6);

        lookedUp = Set.of("10.0.0.2");
        advance(Duration.ofSeconds(30));
        assertThat(one.takeRequests()).doesNotContain("104");
        advance(Duration.ofSeconds(30));
        assertThat(one.takeRequests()).contains("104");
        assertThat(one.connections()).isZero();

        lookedUp = Set.of();
        advance(Duration.ofMinutes(5));
        assertThat(registrar.status()).extracting(NameServerStatus::address).containsExactly("10.0.0.2:9876");
        assertThat(two.takeRequests()).doesNotContain("104");
    }

    @Test
    void aNameThatIsNotKnownYetIsSeenToBeMissingAndFoundLater() {
        FakeNameServer server = server("10.0.0.1:9876");
        Registrar registrar = registrar(RegistrarSettings.DEFAULT, topics);
        registrar.startBehind(List.of("ns:9876"));
        advance(Duration.ZERO);
        assertThat(registrar.status()).extracting(NameServerStatus::failure).containsExactly("unknown");

        lookedUp = Set.of("10.0.0.1");
        advance(Duration.ofSeconds(30));
        assertThat(server.topics).hasSize(6);
        assertThat(registrar.status()).extracting(NameServerStatus::registered).containsExactly(true);
    }

    @Test
    void hangingLookupDelaysNoOther() {
        FakeNameServer server = server("10.0.0.1:9876");
        lookedUp = Set.of("10.0.0.1");
        Registrar registrar = registrar(RegistrarSettings.DEFAULT, topics);
        registrar.startBehind(List.of(HANGING_HOST + ":9876", "ns:9876"));
        advance(Duration.ZERO);
        assertThat(server.topics).hasSize(6);
    }

    /** Enough topics for a single one to be sent without the others. */
    private void putThousandTopics() {
        for (int i = 0; i < 1_000; i++) {
            topics.put(Topics.topic("t" + i, 6));
        }
    }

    private FakeNameServer server(String address) {
        FakeNameServer server = new FakeNameServer(address, scheduler, calls);
        servers.put(address, server);
        return server;
    }

    private Registrar start(RegistrarSettings settings) {
        Registrar registrar = registrar(settings, topics);
        registrar.start(servers.keySet());
        advance(Duration.ZERO);
        return registrar;
    }

    private Registrar registrar(RegistrarSettings settings, Supplier<BrokerState> state) {
        return new Registrar(
                new BrokerIdentity(Topics.CLUSTER, Topics.BROKER, "b:10911"),
                settings,
                state,
                table -> orderTables.add(table.toString()),
                calls,
                new Registrar.Tools(this::connect, this::lookUp, clock, scheduler, new Random(1)));
    }

    private CompletableFuture<Connection> connect(String address) {
        FakeNameServer server = servers.get(address);
        return server == null ? CompletableFuture.failedFuture(new IOException("unknown")) : server.connect();
    }

    private CompletableFuture<Set<String>> lookUp(String host) {
        if (host.equals(HANGING_HOST)) {
            return new CompletableFuture<>();
        }
        return lookedUp.isEmpty()
                ? CompletableFuture.failedFuture(new IOException(host + " is not known"))
                : CompletableFuture.completedFuture(lookedUp);
    }

    private void advance(Duration duration) {
        scheduler.advance(duration);
        // Runs the tasks that the last ones scheduled.
        scheduler.advance(Duration.ZERO);
    }
}
