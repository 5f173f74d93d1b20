package io.pharos.app.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.app.generated.cluster.Cluster;
import io.pharos.app.generated.cluster.Outage;
import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.step.LifetimeSteps;
import io.pharos.app.generated.step.TopicSteps;
import io.pharos.base.Clock;
import io.pharos.protocol.broker.BrokerRequests;
import io.pharos.protocol.extension.ExtensionRequests;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.namesrv.NameServerRequests;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every request and topic attribute has a step, or an entry in {@link Exemptions}, and never both. */
class StepCoverageTest {
    @Test
    void everyRequestHasAStepOrAnExemption() {
        List<String> withStep = StepKinds.ALL.stream()
                .flatMap(kind -> kind.requests().stream())
                .map(RequestSpec::name)
                .distinct()
                .toList();
        List<String> all = Stream.of(BrokerRequests.ALL, NameServerRequests.ALL, ExtensionRequests.ALL)
                .flatMap(List::stream)
                .map(RequestSpec::name)
                .toList();

        assertThat(all)
                .as("a new request needs a step in StepKinds, or an entry in Exemptions")
                .containsExactlyInAnyOrderElementsOf(Stream.of(
                                withStep,
                                Exemptions.names(Exemptions.REQUESTS_THAT_NEED_NO_STEP),
                                Exemptions.names(Exemptions.REQUESTS_WITHOUT_A_STEP_YET))
                        .flatMap(List::stream)
                        .toList());
    }

    @Test
    void everyTopicAttributeHasAStepOrAnExemption(@TempDir Path directory) {
        Set<String> withStep = LongStream.range(0, 200)
                .mapToObj(seed -> new Dice(seed, Topology.SINGLE).topicSettings())
                .flatMap(settings -> TopicSteps.attributesOf(settings).keySet().stream())
                .collect(Collectors.toSet());

        assertThat(supportedAttributes(directory))
                .as("a new attribute needs a place in Topic.Settings, or an entry in Exemptions")
                .containsExactlyInAnyOrderElementsOf(Stream.of(
                                withStep,
                                LifetimeSteps.ATTRIBUTES,
                                Exemptions.names(Exemptions.ATTRIBUTES_THAT_NEED_NO_STEP),
                                Exemptions.names(Exemptions.ATTRIBUTES_WITHOUT_A_STEP_YET))
                        .flatMap(Collection::stream)
                        .toList());
    }

    /** A broker lists the attributes of all its features when it refuses an unknown one. */
    private static List<String> supportedAttributes(Path directory) {
        try (Cluster cluster = Topology.SINGLE.start(
                directory.resolve("servers"), Outage.NONE, Program.SMALL_FILES, Clock.system()::wallMillis)) {
            BrokerClient broker = Roster.read(cluster.admin()).broker("a");
            String refusal = catchThrowable(
                            () -> broker.putTopic(TopicAdmin.defaults("orders").withAttributes(Map.of("unknown", "1"))))
                    .getMessage();
            return List.of(refusal.replaceAll(".*it supports \\[(.*)].*", "$1").split(", ", -1));
        }
    }
}
