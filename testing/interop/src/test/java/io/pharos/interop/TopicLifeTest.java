package io.pharos.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.RawConnection;
import io.pharos.interop.peer.RawResponse;
import io.pharos.interop.peer.Requests;
import io.pharos.interop.peer.RouteWatch;
import io.pharos.suite.internal.Tags;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Creates, changes and deletes topics on brokers of both releases, with every registration mode. */
@Tag(Tags.SOAK)
class TopicLifeTest {
    private static final Duration REGISTERED = Duration.ofMinutes(3);
    /**
     * Three registration periods of ten seconds, plus a margin. It takes three because the topics are deleted right
     * after their creation.
     */
    private static final Duration NEXT_REGISTRATIONS = Duration.ofSeconds(32);

    private static final int DELETE_TOPIC_IN_BROKER = 215;
    private static final int STEADY_TOPICS = 12;

    private static final Lab LAB = new Lab(TopicLifeTest.class);
    private static final NameServer SERVER = LAB.subject(Map.of());
    private static final Broker PLAIN = LAB.broker(master("plain"));
    private static final Broker OLD = LAB.broker(master("old").as(Broker.Kind.OLD_STOCK));
    private static final Broker SPLIT =
            LAB.broker(master("split").with("enableSplitRegistration", "true").with("splitRegistrationSize", "5"));
    private static final Broker ONE_BY_ONE = LAB.broker(master("one").with("enableSingleTopicRegister", "true"));
    private static final Broker DEFLATED = LAB.broker(master("deflated").with("compressedRegister", "true"));
    private static final List<Broker> ALL = List.of(PLAIN, OLD, SPLIT, ONE_BY_ONE, DEFLATED);

    private static final MqAdmin ADMIN = LAB.mqAdmin();

    @BeforeAll
    static void brokersAreThereWithSteadyTopics() {
        ALL.forEach(broker -> broker.awaitRegistered(SERVER));
        for (Broker broker : List.of(SPLIT, PLAIN)) {
            for (int i = 0; i < STEADY_TOPICS; i++) {
                create(broker, steady(broker, i));
            }
        }
    }

    @AfterAll
    static void close() {
        LAB.close();
    }

    @Test
    void topicsAppearChangeGoAndComeBackWhileNoOtherTopicMoves() throws Exception {
        Map<String, String> steady = new HashMap<>();
        for (Broker broker : List.of(SPLIT, PLAIN)) {
            for (int i = 0; i < STEADY_TOPICS; i++) {
                steady.put(steady(broker, i), broker.name());
            }
        }
        ALL.forEach(broker -> steady.put(broker.name(), broker.name()));
        try (RouteWatch watch = new RouteWatch(SERVER.port(), steady)) {
            for (Broker broker : ALL) {
                create(broker, topic(broker));
                becomes("creation", broker, body -> body.contains("\"perm\":6"));
                ADMIN.mustSucceed(
                        SERVER.address(), "updateTopicPerm", "-b", broker.address(), "-t", topic(broker), "-p", "4");
                becomes("change", broker, body -> body.contains("\"perm\":4"));
                deleteEverywhere(broker);
            }
            stayAway();
            for (Broker broker : ALL) {
                create(broker, topic(broker));
                becomes("re-creation", broker, body -> body.contains("\"perm\":6"));
                deleteOnBroker(broker);
            }
            for (Broker broker : List.of(PLAIN, OLD, ONE_BY_ONE, DEFLATED)) {
                await("end of " + topic(broker))
                        .atMost(REGISTERED)
                        .until(() -> SERVER.route(topic(broker)).code() == Requests.TOPIC_NOT_EXIST);
            }
            for (Broker broker : ALL) {
                create(broker, topic(broker));
                becomes("second re-creation", broker, body -> body.contains("\"perm\":6"));
            }
            assertThat(watch.responses()).isGreaterThan(1000);
            assertThat(watch.wrong()).isEmpty();
        }
    }

    /** Checks that no deleted topic returns during the following registrations. */
    private static void stayAway() {
        await("two periods").pollDelay(NEXT_REGISTRATIONS).atMost(REGISTERED).until(() -> true);
        for (Broker broker : ALL) {
            assertThat(SERVER.route(topic(broker)).code()).as(topic(broker)).isEqualTo(Requests.TOPIC_NOT_EXIST);
        }
    }

    private static void becomes(String what, Broker broker, Predicate<String> expected) {
        await(what + " on " + broker.name())
                .pollInterval(Duration.ofMillis(20))
                .until(() -> expected.test(SERVER.route(topic(broker)).body()));
    }

    private static void create(Broker broker, String topic) {
        ADMIN.mustSucceed(SERVER.address(), "updateTopic", "-b", broker.address(), "-t", topic, "-r", "4", "-w", "4");
    }

    private static void deleteEverywhere(Broker broker) throws Exception {
        deleteOnBroker(broker);
        assertThat(SERVER.call(Requests.DELETE_TOPIC, Map.of("topic", topic(broker), "clusterName", "lab"))
                        .code())
                .isZero();
        assertThat(SERVER.route(topic(broker)).code()).isEqualTo(Requests.TOPIC_NOT_EXIST);
    }

    private static void deleteOnBroker(Broker broker) throws Exception {
        try (RawConnection connection = new RawConnection(broker.port())) {
            Map<String, String> fields = Map.of("topic", topic(broker));
            RawResponse response = connection.call(DELETE_TOPIC_IN_BROKER, fields);
            assertThat(response.code())
                    .as("%s: %s", broker.name(), response.remark())
                    .isZero();
        }
    }

    private static String topic(Broker broker) {
        return "Lives-" + broker.name();
    }

    private static String steady(Broker broker, int number) {
        return "Steady-" + broker.name() + "-" + number;
    }

    private static BrokerSpec master(String name) {
        return BrokerSpec.master(name, SERVER.address());
    }
}
