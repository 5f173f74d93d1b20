package io.pharos.interop.order;

import io.pharos.interop.order.TopicLoad.Figures;
import io.pharos.interop.order.Workload.Gather;
import io.pharos.interop.order.Workload.Kind;
import io.pharos.interop.peer.Lab;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Runs every job with every kind of producer on Apache RocketMQ 5.5.0 and on Pharos, and prints both as a table.
 * {@link SeveralProducersTest} checks the rules in CI.
 */
@Tag(Tags.SOAK)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.MethodName.class)
class OrderComparisonTest {
    private static final Timing TIMING =
            new Timing(Duration.ofSeconds(6), Duration.ofSeconds(10), Duration.ofSeconds(1));

    /** A consumer finds a new queue within two seconds, and repeats a failed pull after three. */
    private static final long WAIT_TOLERANCE_MILLIS = 5_000;

    private List<Outcome> apache = List.of();

    private static List<Workload> workloads() {
        List<Workload> all = new ArrayList<>();
        for (Kind kind : List.of(
                Kind.REMOTING, Kind.PROXY_REMOTING, Kind.PROXY_GRPC, Kind.GRPC, Kind.HTTP, Kind.PHAROS_CLIENT)) {
            List.of(1, 2, 5).forEach(instances -> all.add(new Workload(kind, instances)));
        }
        all.add(new Workload(Kind.TWO_PROXIES_GRPC, 2));
        all.add(new Workload(Kind.GRPC_AND_HTTP, 2));
        all.add(new Workload(Kind.REMOTING, 1, Gather.NEVER));
        all.add(new Workload(Kind.REMOTING, 5, Gather.ALWAYS));
        return all;
    }

    @Test
    void commandsOfPharosKeepOrderOrDoNoWorseThanApacheRocketMq() throws IOException {
        compare(runJobs(Operator.PHAROS_COMMANDS));
    }

    @Test
    void mqadminKeepsOrderOrDoesNoWorseThanOnApacheRocketMq() throws IOException {
        compare(runJobs(Operator.MQADMIN_ON_PHAROS));
    }

    /** Both tests share one run. */
    private void measureApacheRocketMq() throws IOException {
        if (apache.isEmpty()) {
            apache = runJobs(Operator.MQADMIN_ON_APACHE);
        }
    }

    private List<Outcome> runJobs(Operator operator) throws IOException {
        boolean isPharos = operator != Operator.MQADMIN_ON_APACHE;
        List<Workload> workloads = workloads().stream()
                .filter(workload -> isPharos || workload.kind().runsOnApache())
                .toList();
        try (Lab lab = new Lab(getClass().getSimpleName() + "-" + operator);
                Servers servers = new Servers(lab, isPharos, 2, TIMING);
                LoadedCluster cluster = new LoadedCluster(lab, servers, TIMING, workloads)) {
            List<Outcome> outcomes = new ArrayList<>(cluster.start(operator));
            outcomes.addAll(cluster.addBroker(operator));
            outcomes.addAll(cluster.doubleQueues(operator));
            outcomes.addAll(cluster.restart(operator));
            outcomes.addAll(cluster.drain(operator, "a"));
            return outcomes;
        }
    }

    private void compare(List<Outcome> outcomes) throws IOException {
        measureApacheRocketMq();
        SoftAssertions softly = new SoftAssertions();
        softly.assertThat(apache)
                .as("the jobs in which the load can show disorder")
                .filteredOn(outcome -> outcome.figures().get(Group.LAGS).outOfOrder() > 0)
                .extracting(Outcome::job)
                .contains(Job.ADD_BROKER, Job.MORE_QUEUES, Job.RESTART, Job.DRAIN);
        System.out.printf(
                "%n%s: out of order / messages, failed sends, longest wait%n",
                outcomes.get(0).operator());
        System.out.println("| Job | Topic | Group | Order is promised | Pharos | Apache RocketMQ |");
        System.out.println("|---|---|---|---|---|---|");
        for (Outcome outcome : outcomes) {
            outcome.check(softly);
            outcome.figures().forEach((group, own) -> {
                Optional<Figures> theirs = onApache(outcome, group);
                System.out.printf(
                        "| %s | %s | %s | %s | %s | %s |%n",
                        outcome.job(),
                        outcome.workload().topic(),
                        group,
                        outcome.isPromisedOrder() ? "yes" : "no",
                        describe(own),
                        theirs.map(OrderComparisonTest::describe).orElse(""));
                // The first messages wait for their JVMs to warm up.
                if (!outcome.isPromisedOrder() && outcome.job() != Job.FIRST_MESSAGES) {
                    checkNoWorse(softly, outcome, group, theirs.orElseThrow());
                }
            });
        }
        softly.assertAll();
    }

    /** The moment of a change within the clients' periods differs between two runs, so each change of routes may cost a round more. */
    private static void checkNoWorse(SoftAssertions softly, Outcome outcome, Group group, Figures theirs) {
        Figures own = outcome.figures().get(group);
        int routeChanges = outcome.job() == Job.RESTART ? 6 : 1;
        softly.assertThat(own.outOfOrder())
                .as("%s: out of order in group %s", outcome.title(), group)
                .isLessThanOrEqualTo(theirs.outOfOrder() + routeChanges * TopicLoad.KEYS);
        softly.assertThat(own.longestWaitMillis())
                .as("%s: longest wait of group %s", outcome.title(), group)
                .isLessThanOrEqualTo(theirs.longestWaitMillis() + WAIT_TOLERANCE_MILLIS);
    }

    private Optional<Figures> onApache(Outcome own, Group group) {
        return apache.stream()
                .filter(other -> other.job() == own.job() && other.workload().equals(own.workload()))
                .map(other -> other.figures().get(group))
                .findFirst();
    }

    private static String describe(Figures figures) {
        return String.format(
                Locale.ROOT,
                "%d / %d, %d, %.1f s",
                figures.outOfOrder(),
                figures.messages(),
                figures.failedSends(),
                figures.longestWaitMillis() / 1_000.0);
    }
}
