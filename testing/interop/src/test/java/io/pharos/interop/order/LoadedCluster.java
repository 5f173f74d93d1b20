package io.pharos.interop.order;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.agent.LaggingBodies;
import io.pharos.interop.peer.ApplicationHost;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.Release;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster that begins with the brokers a and b, and a topic with four queues on each for every workload. {@code mqadmin}
 * creates the topics. Each job returns when the producers have followed it, and their messages until then have arrived.
 */
final class LoadedCluster implements AutoCloseable {
    private static final int QUEUES = 4;

    private final Timing timing;
    private final Servers servers;
    private final Map<String, TopicLoad> loads = new LinkedHashMap<>();
    private final Map<String, Integer> measuredRounds = new HashMap<>();
    private final Lab lab;
    private @Nullable Producers producers;
    private @Nullable MoveWatch watch;

    LoadedCluster(Lab lab, Servers servers, Timing timing, List<Workload> workloads) {
        this.lab = lab;
        this.servers = servers;
        this.timing = timing;
        workloads.forEach(workload -> loads.put(workload.topic(), new TopicLoad(workload)));
    }

    /** Starts the brokers, the consumers, and then the producers. */
    List<Outcome> start(Operator operator) throws IOException {
        servers.startBrokers("a", "b");
        loads.values().forEach(load -> createTopic(load.workload()));
        ApplicationHost remoting = ApplicationHost.remoting(
                lab, "RemotingInstancesAgent", Release.V5_5_0, servers.nameServerAddresses(), this::noteDelivery);
        for (Group group : Group.values()) {
            remoting.run(Stream.concat(Stream.of("consume", group, group == Group.LAGS), loads.keySet().stream())
                    .toArray());
        }
        producers = new Producers(lab, servers, timing, remoting);
        Map<TopicLoad, List<Producers.Instance>> instances = new LinkedHashMap<>();
        for (TopicLoad load : loads.values()) {
            instances.put(load, producers.of(load.workload()));
        }
        for (Group group : Group.values()) {
            awaitEach(load -> assertThat(
                            remoting.run("queues", group, load.workload().topic()))
                    .isEqualTo(Integer.toString(2 * QUEUES)));
        }
        watch = new MoveWatch(servers, List.copyOf(loads.keySet()));
        instances.forEach((load, own) -> load.start(own, timing));
        return finish(operator, Job.FIRST_MESSAGES, "");
    }

    private void createTopic(Workload workload) {
        updateTopic(workload, "-c lab", QUEUES);
        if (servers.isPharos() && workload.gather() != Workload.Gather.AUTO) {
            servers.pharos("topic update %s --attribute order.gather=%s"
                    .formatted(workload.topic(), workload.gather().name().toLowerCase(Locale.ROOT)));
        }
    }

    private void updateTopic(Workload workload, String where, int queues) {
        String type = workload.kind() == Workload.Kind.GRPC_AND_HTTP ? "" : " -a +message.type=FIFO";
        servers.mqAdmin("updateTopic %s -t %s -r %d -w %d%s".formatted(where, workload.topic(), queues, queues, type));
    }

    private void noteDelivery(List<String> words) {
        String body = words.get(4);
        loads.get(words.get(1))
                .noteDelivery(
                        Group.valueOf(words.get(0)),
                        new TopicLoad.Delivery(
                                words.get(2),
                                Integer.parseInt(words.get(3)),
                                body,
                                LaggingBodies.numberOf(body),
                                Long.parseLong(words.get(5))));
    }

    /** Adds the broker c. With {@code mqadmin}, each topic gets four queues there. */
    List<Outcome> addBroker(Operator operator) {
        servers.startBrokers("c");
        String output = "";
        if (operator == Operator.PHAROS_COMMANDS) {
            output = servers.pharos("broker add c -y");
        } else {
            String address = servers.brokers().get(2).address();
            loads.values().forEach(load -> updateTopic(load.workload(), "-b " + address, QUEUES));
        }
        awaitMessagesFrom(delivery -> delivery.broker().equals("c"));
        return finish(operator, Job.ADD_BROKER, output);
    }

    List<Outcome> doubleQueues(Operator operator) {
        String output = "";
        if (operator == Operator.PHAROS_COMMANDS) {
            List<CompletableFuture<String>> commands = loads.keySet().stream()
                    .map(topic -> CompletableFuture.supplyAsync(
                            () -> servers.pharos("topic update " + topic + " -y -q " + 2 * QUEUES),
                            task -> new Thread(task).start()))
                    .toList();
            output = commands.stream().map(CompletableFuture::join).collect(Collectors.joining());
        } else {
            loads.values().forEach(load -> updateTopic(load.workload(), "-c lab", 2 * QUEUES));
        }
        awaitMessagesFrom(delivery -> delivery.queueId() >= QUEUES);
        return finish(operator, Job.MORE_QUEUES, output);
    }

    /** With {@code mqadmin}, only the brokers restart. */
    List<Outcome> restart(Operator operator) {
        if (operator == Operator.PHAROS_COMMANDS) {
            String output = servers.pharosRestart();
            awaitMessagesFromAllBrokers();
            return finish(operator, Job.RESTART, output);
        }
        for (Broker broker : servers.brokers()) {
            wipeWritePermission(broker.name());
            servers.restart(broker);
            servers.mqAdmin("addWritePerm -b " + broker.name());
            awaitMessagesFromAllBrokers();
            settle();
        }
        return finish(operator, Job.RESTART, "");
    }

    /** The broker stays down, so the job ends only if no group waits for it. */
    List<Outcome> drain(Operator operator, String broker) {
        String output = "";
        if (operator == Operator.PHAROS_COMMANDS) {
            output = servers.pharos("drain " + broker + " -y --deadline 3m");
        } else {
            wipeWritePermission(broker);
        }
        servers.stop(broker);
        return finish(operator, Job.DRAIN, output);
    }

    /** Returns when the broker has got no message for a route's lifetime, and the groups have finished those before. */
    private void wipeWritePermission(String broker) {
        servers.mqAdmin("wipeWritePerm -b " + broker);
        int quietRounds = timing.roundsIn(timing.routeRefresh());
        awaitEach(load -> {
            int end = load.lastRoundFrom(delivery -> delivery.broker().equals(broker)) + 1 + quietRounds;
            assertArrived(load, end);
            assertThat(load.lastRoundFrom(delivery -> delivery.broker().equals(broker)))
                    .isLessThan(end - quietRounds);
        });
    }

    private void awaitMessagesFromAllBrokers() {
        servers.brokers()
                .forEach(broker ->
                        awaitMessagesFrom(delivery -> delivery.broker().equals(broker.name())));
    }

    private void awaitMessagesFrom(Predicate<TopicLoad.Delivery> queues) {
        Map<TopicLoad, Integer> now = roundsAfter(0);
        awaitEach(load -> assertThat(load.lastRoundFrom(queues))
                .as("the last round of %s in the new queues", load.workload().topic())
                .isGreaterThanOrEqualTo(now.get(load)));
    }

    /** Waits for the messages of a further route refresh, and returns the rounds that have arrived. */
    private Map<TopicLoad, Integer> settle() {
        Map<TopicLoad, Integer> ends = roundsAfter(timing.roundsIn(timing.routeRefresh()));
        awaitEach(load -> assertArrived(load, ends.get(load)));
        return ends;
    }

    private Map<TopicLoad, Integer> roundsAfter(int count) {
        return loads.values().stream().collect(Collectors.toMap(load -> load, load -> load.rounds() + count));
    }

    private static void assertArrived(TopicLoad load, int end) {
        assertThat(load.rounds()).as("rounds of %s", load.workload().topic()).isGreaterThanOrEqualTo(end);
        for (Group group : Group.values()) {
            assertThat(load.missing(group, end))
                    .as(
                            "messages of %s that group %s has not received",
                            load.workload().topic(), group)
                    .isZero();
        }
    }

    private void awaitEach(Consumer<TopicLoad> assertion) {
        for (TopicLoad load : loads.values()) {
            await().atMost(Duration.ofMinutes(2)).pollDelay(Duration.ZERO).untilAsserted(() -> assertion.accept(load));
        }
    }

    private List<Outcome> finish(Operator operator, Job job, String output) {
        Map<TopicLoad, Integer> ends = settle();
        List<Outcome> outcomes = new ArrayList<>();
        loads.forEach((topic, load) -> {
            Map<Group, TopicLoad.Figures> figures = new EnumMap<>(Group.class);
            for (Group group : Group.values()) {
                figures.put(group, load.measure(group, measuredRounds.getOrDefault(topic, 0), ends.get(load)));
            }
            measuredRounds.put(topic, ends.get(load));
            List<String> notices =
                    output.lines().filter(line -> line.contains(topic)).toList();
            Outcome outcome = new Outcome(operator, job, load.workload(), figures, watch.takeEvents(topic), notices);
            System.out.printf("%tT %s %s %s%n", System.currentTimeMillis(), outcome.title(), figures, outcome.events());
            outcomes.add(outcome);
        });
        return outcomes;
    }

    @Override
    public void close() {
        loads.values().forEach(TopicLoad::close);
        if (producers != null) {
            producers.close();
        }
        if (watch != null) {
            watch.close();
        }
    }
}
