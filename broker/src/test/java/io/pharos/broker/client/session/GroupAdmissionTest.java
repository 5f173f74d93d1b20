package io.pharos.broker.client.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.broker.GroupFixture;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.route.TopicConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupAdmissionTest {
    private static final String HOST = "10.0.0.9";

    @TempDir
    private Path folder;

    private final List<Runnable> later = new ArrayList<>();

    private static List<Membership> members(String... groups) {
        return List.of(groups).stream().map(GroupFixture::member).toList();
    }

    @AutoClose
    private GroupFixture broker;

    @Test
    void aNewGroupIsCreatedWithTheTopicOfItsRetries() throws IOException {
        broker = new GroupFixture(folder, true);
        GroupAdmission admission = new GroupAdmission(
                broker.groups, broker.topics, later::add, () -> CompletableFuture.completedFuture(null), () -> true);
        broker.groups.put(
                new GroupConfig("wide", true, true, true, false, 4, 16, 0, 1, true, 0, 15, Map.of(), new TreeMap<>()));

        CompletionStage<?> created = admission.create(members("wide", "new"), HOST);
        assertThat(created.toCompletableFuture())
                .as("the disk has not been asked yet")
                .isNotDone();
        later.forEach(Runnable::run);

        assertThat(created.toCompletableFuture()).isCompleted();
        assertThat(broker.groups.find("new")).isEqualTo(GroupConfig.of("new"));
        assertThat(broker.topics.find("%RETRY%wide"))
                .extracting(TopicConfig::readQueues)
                .isEqualTo(4);
        assertThat(broker.topics.find("%RETRY%new")).isNotNull();
        assertThat(admission.create(members("wide", "new"), HOST).toCompletableFuture())
                .as("nothing is missing")
                .isCompleted();
    }

    @Test
    void whatManyConsumersWantAtOnceIsWrittenOnce() throws IOException {
        broker = new GroupFixture(folder, true);
        GroupAdmission admission = new GroupAdmission(
                broker.groups, broker.topics, later::add, () -> CompletableFuture.completedFuture(null), () -> true);
        long topics = broker.topics.table().dataVersion().counter();
        long groups = broker.groups.table().dataVersion().counter();
        List<CompletionStage<?>> waiting = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            waiting.add(admission.create(members("g" + i, "g" + (i + 1)), HOST));
        }

        later.forEach(Runnable::run);

        assertThat(waiting)
                .allSatisfy(created -> assertThat(created.toCompletableFuture()).isCompleted());
        assertThat(broker.topics.table().dataVersion().counter()).isEqualTo(topics + 1);
        assertThat(broker.groups.table().dataVersion().counter()).isEqualTo(groups + 1);
        assertThat(broker.groups.find("g50")).isNotNull();
    }

    @Test
    void oneHostCannotUseUpTheGroupsThatThereMayBe() throws IOException {
        broker = new GroupFixture(folder, true);
        GroupAdmission admission = new GroupAdmission(
                broker.groups, broker.topics, later::add, () -> CompletableFuture.completedFuture(null), () -> true);
        for (int i = 0; i < 25; i++) {
            assertThat(admission.create(many("a" + i), HOST)).isNotNull();
        }
        assertThatThrownBy(() -> admission.create(members("one more"), HOST))
                .isInstanceOf(RequestFailed.class)
                .hasMessageContaining("clients on 10.0.0.9 have had 25000 created");
        assertThat(admission.create(members("other"), "10.0.0.10")).isNotNull();
    }

    @Test
    void aGroupIsOneOfAHostsShareHoweverManyConsumersComeWithIt() throws IOException {
        broker = new GroupFixture(folder, true);
        GroupAdmission admission = new GroupAdmission(
                broker.groups, broker.topics, later::add, () -> CompletableFuture.completedFuture(null), () -> true);
        for (int i = 0; i < 30_000; i++) {
            assertThat(admission.create(members("shared"), HOST)).isNotNull();
        }
        later.forEach(Runnable::run);

        for (int i = 0; i < 24; i++) {
            assertThat(admission.create(many("a" + i), HOST)).isNotNull();
        }
        assertThatThrownBy(() -> admission.create(many("b"), HOST)).hasMessageContaining("have had 24001 created");
    }

    @Test
    void whatAFullPoolRefusesIsNotCreatedWithWhatComesNext() throws IOException {
        broker = new GroupFixture(folder, true);
        boolean[] full = {true};
        GroupAdmission admission = new GroupAdmission(
                broker.groups,
                broker.topics,
                task -> {
                    if (full[0]) {
                        throw new RejectedExecutionException("full");
                    }
                    task.run();
                },
                () -> CompletableFuture.completedFuture(null),
                () -> true);
        for (int i = 0; i < 26; i++) {
            List<Membership> refused = many("refused" + i);
            assertThatThrownBy(() -> admission.create(refused, HOST)).isInstanceOf(RejectedExecutionException.class);
        }
        full[0] = false;

        assertThat(admission.create(members("next"), HOST).toCompletableFuture())
                .isCompleted();
        assertThat(broker.groups.contains("next")).isTrue();
        assertThat(broker.groups.contains("refused0-0")).isFalse();
    }

    private static List<Membership> many(String prefix) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> GroupFixture.member(prefix + "-" + i))
                .toList();
    }

    @Test
    void nobodyMayConsumeInAGroupThatIsNotThereWhereNoneIsCreated() throws IOException {
        broker = new GroupFixture(folder, false);
        GroupAdmission admission = new GroupAdmission(
                broker.groups, broker.topics, later::add, () -> CompletableFuture.completedFuture(null), () -> true);
        broker.groups.put(GroupConfig.of("there"));

        assertThat(admission.isAllowed("there")).isTrue();
        assertThat(admission.isAllowed("new")).isFalse();
        assertThat(admission.isAllowed("../../x")).isFalse();
    }

    @Test
    void aNameThatIsNoneIsRefused() throws IOException {
        broker = new GroupFixture(folder, true);
        GroupAdmission admission = new GroupAdmission(
                broker.groups, broker.topics, later::add, () -> CompletableFuture.completedFuture(null), () -> true);

        assertThat(admission.isAllowed("new")).isTrue();
        assertThatThrownBy(() -> admission.isAllowed("../../x"))
                .isInstanceOf(RequestFailed.class)
                .hasMessageContaining("../../x");
    }

    @Test
    void theDirectoryKnowsTopicsGroupsAndWhatMembersSubscribeTogether() throws IOException {
        broker = new GroupFixture(folder, true);
        KnownNames names = new KnownNames(broker.topics, broker.groups, broker.clients, broker.groups::contains);
        broker.groups.put(GroupConfig.of("g"));
        broker.join(1, GroupFixture.member("g", Subscription.toTags("t1", "*", 1)), 0, false);
        broker.join(2, GroupFixture.member("g", Subscription.toTags("t2", "*", 1)), 0, false);

        assertThat(names.topic("BenchmarkTest")).isNotNull();
        assertThat(names.topic("t1")).isNull();
        assertThat(names.hasGroup("g")).isTrue();
        assertThat(names.hasGroup("h")).isFalse();
        assertThat(names.groups()).contains("g", "TOOLS_CONSUMER");
        assertThat(names.subscribed("g")).containsExactly("t1", "t2");
        assertThat(names.subscribed("h")).isEmpty();
    }

    @Test
    void theFirstHeartbeatWaitsUntilTheRetryTopicIsRegistered() throws Exception {
        broker = new GroupFixture(folder, true);
        CompletableFuture<@Nullable Void> registered = new CompletableFuture<>();
        GroupAdmission admission =
                new GroupAdmission(broker.groups, broker.topics, Runnable::run, () -> registered, () -> true);

        CompletableFuture<?> created = admission.create(members("g"), HOST).toCompletableFuture();

        assertThat(created).isNotDone();
        registered.complete(null);
        assertThat(created).isCompleted();
    }

    @Test
    void brokerThatCannotAppendCreatesOnlyThePullConsumersGroup() throws IOException {
        GroupFixture broker = new GroupFixture(folder, true);
        GroupAdmission admission = new GroupAdmission(
                broker.groups,
                broker.topics,
                Runnable::run,
                () -> CompletableFuture.completedFuture(null),
                () -> false);
        Membership popping = new Membership("popping", "CONSUME_POP", "CLUSTERING", null, false, new TreeMap<>());

        assertThat(admission
                        .create(List.of(popping, GroupFixture.member("pulling")), HOST)
                        .toCompletableFuture())
                .isCompleted();

        assertThat(broker.groups.find("popping")).isNull();
        assertThat(broker.topics.find("%RETRY%popping")).isNull();
        assertThat(broker.groups.find("pulling")).isNotNull();
        assertThat(broker.topics.find("%RETRY%pulling")).isNull();
    }
}
