package io.pharos.app.generated.step;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.app.generated.client.Clients;
import io.pharos.app.generated.client.RawPopConsumer;
import io.pharos.app.generated.client.RawProducer;
import io.pharos.app.generated.client.RawPullConsumer;
import io.pharos.app.generated.client.RawTool;
import io.pharos.app.generated.client.Wire;
import io.pharos.app.generated.cluster.Cluster;
import io.pharos.app.generated.cluster.Patience;
import io.pharos.app.generated.model.Disagreement;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.Member;
import io.pharos.app.generated.model.Model;
import io.pharos.app.generated.model.Queue;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.model.Topic;
import io.pharos.base.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

/** All that the steps of a program share: the model, the servers and the running clients. */
public final class World implements AutoCloseable {
    /** The names that all steps share. Consumers subscribe to both topics. */
    public static final List<String> TOPICS = List.of("orders", "payments");

    public static final List<String> GROUPS = List.of("billing", "audit");

    /** Each step takes this long, so that no two have the same time. All other durations are whole minutes. */
    static final long STEP_MILLIS = 10;

    final Model model;
    final Cluster cluster;
    final Clients clients;

    /** The topics that group b creates when it returns. */
    final Set<String> awaitedTopics = new TreeSet<>();

    /** The commands that have failed for a group that is down, because no catalog had begun. */
    private final List<Supplier<List<Outcome>>> missedCommands = new ArrayList<>();

    /** Null unless the program has {@link MoveSteps}. */
    MoveSteps.State moves;

    private final Function<Rule, Duration> patience;
    private final EventLoop timer = new EventLoop("generated-user");
    private final Map<String, Wire> wires = new HashMap<>();
    private final Map<Member, RawPullConsumer> consumers = new HashMap<>();
    private final List<String> notes = new ArrayList<>();
    private final Set<String> left = new HashSet<>();
    private final Set<String> leftUnseen = new HashSet<>();
    private long masterChangedAt;

    /** Whether a broker has had another store, and is back on its own. */
    boolean hasChangedStore;

    /** {@code patience} gives the time for which a view may disagree with a rule. */
    public World(Model model, Cluster cluster, Function<Rule, Duration> patience) {
        this.model = model;
        this.cluster = cluster;
        this.patience = patience;
        clients = new Clients(cluster, model, wire(""));
    }

    /** Runs a possible step, and the work that is due after it. */
    public void run(Step step) {
        model.advance(STEP_MILLIS);
        step.run(this);
        clients.followRoutes();
        settle();
        RetentionSteps.followExpiry(this, step instanceof MachineSteps.Advance advance ? advance.minutes() : 0);
        if (model.lanes().isInUse()) {
            model.lanes().follow(model);
        }
    }

    /** Returns what the steps have observed since the last call. */
    public List<String> takeNotes() {
        List<String> taken = List.copyOf(notes);
        notes.clear();
        return taken;
    }

    void note(Object observation) {
        notes.add(observation.toString());
    }

    /** Lets the brokers do their due work, and checks the messages that it has delivered. */
    void settle() {
        cluster.settle();
        for (Queue queue : model.deferred().dueQueues(model.now())) {
            if (isUp(queue.ref().broker())) {
                String master = cluster.masterAddress(queue.ref().broker());
                // A message that waited in tiered storage arrives after its download.
                eventually(() ->
                        model.deferred().arrived(queue, tool().read(master, queue.ref(), queue.end()), model.now()));
            }
        }
    }

    /** Repeats a check that changes nothing until it passes, for views that follow in the background. */
    void eventually(Runnable check) {
        boolean unused = Patience.retry(
                failure -> patience.apply(failure instanceof Disagreement found ? found.rule() : Rule.REQUEST), () -> {
                    check.run();
                    return true;
                });
    }

    boolean isUp(String broker) {
        return cluster.running().contains(broker);
    }

    boolean areAllUp() {
        return cluster.running().equals(cluster.brokers());
    }

    boolean hasTopic(String topic) {
        return model.topic(topic) != null;
    }

    boolean hasGroup(String group) {
        return model.group(group) != null;
    }

    /** Whether a client can find a queue in the route. */
    boolean isRouted(QueueRef ref) {
        Queue queue = model.queue(ref);
        return queue != null && model.topic(ref.topic()).isRouted(queue) && isUp(ref.broker());
    }

    AdminClient admin() {
        return cluster.admin();
    }

    /** Checks that a command has reported the broker groups that are down, and no others. */
    void checkMissed(List<Outcome> outcomes) {
        Rule.MEMBERS.expect(
                "the groups that were missed",
                outcomes.stream()
                        .filter(outcome -> isMiss(outcome) || outcome.detail().contains("catches up"))
                        .map(Outcome::target)
                        .toList(),
                cluster.brokers().stream().filter(broker -> !isUp(broker)).toList());
    }

    private static boolean isMiss(Outcome outcome) {
        return !outcome.ok() && outcome.detail().contains("has no registered replica");
    }

    /** Checks the result of an operator's command on the broker groups that run. */
    static void succeed(List<Outcome> outcomes) {
        Rule.REQUEST.check(
                outcomes.stream().allMatch(outcome -> outcome.ok() || isMiss(outcome)),
                () -> "the command failed: " + outcomes);
    }

    /** Runs a command, which the operator repeats as advised if it fails for a group that is down. */
    void runOnAll(Supplier<List<Outcome>> command) {
        List<Outcome> outcomes = command.get();
        succeed(outcomes);
        if (outcomes.stream().anyMatch(World::isMiss)) {
            missedCommands.add(command);
        }
    }

    void repeatMissedCommands() {
        List<Supplier<List<Outcome>>> missed = List.copyOf(missedCommands);
        missedCommands.clear();
        missed.forEach(this::runOnAll);
    }

    /** The value of an operator's query, which all running servers must have answered. */
    static <T> T complete(Partial<T> result) {
        succeed(result.failures());
        return result.value();
    }

    /** The connections of the client of that name. */
    Wire wire(String client) {
        return wires.computeIfAbsent(client, name -> new Wire(cluster, timer));
    }

    RawProducer producer() {
        return new RawProducer(wire(""));
    }

    RawTool tool() {
        return new RawTool(wire(""));
    }

    RawPopConsumer popConsumer(String group, String topic, String broker) {
        return new RawPopConsumer(wire(""), group, topic, broker);
    }

    RawPullConsumer client(Member member) {
        return consumers.get(member);
    }

    /** Lets the time pass after which the queues that a group has popped are free for pulls. */
    void endPops(Group group) {
        if (group.pops()) {
            run(new MachineSteps.Advance(PopSteps.INVISIBLE_MINUTES));
        }
    }

    /** A new master takes the holders of invisible messages for working, for a minute. */
    void endInheritedPops(Group group) {
        if (group.hasUnacknowledged() && model.now() < masterChangedAt + Model.minutes(1)) {
            run(new MachineSteps.Advance(1));
        }
    }

    /** Starts a pull consumer. */
    Member start(Group group, int number) {
        endPops(group);
        Member member = group.join(number);
        RawPullConsumer client = new RawPullConsumer(
                wire(group.name() + number),
                group.name(),
                number,
                group.application().polling());
        consumers.put(member, client);
        heartbeat(group, member);
        return member;
    }

    private void heartbeat(Group group, Member member) {
        cluster.running().forEach(broker -> client(member).heartbeat(broker, TOPICS));
        for (Topic topic : model.topics()) {
            List<Queue> reached = topic.queues().stream()
                    .filter(queue -> isUp(queue.ref().broker()))
                    .toList();
            group.subscribed(topic, reached, group.application().polling(), model.now());
        }
    }

    void stop(Group group, int number) {
        consumers.remove(group.members().get(number)).stop(cluster.running());
        group.leave(number);
        left.add(group.name());
        if (!areAllUp()) {
            leftUnseen.add(group.name());
        }
        cluster.awaitLastCommits();
    }

    /** A broker stores with a short delay that a member has left. */
    void crashed() {
        leftUnseen.addAll(left);
    }

    /** Whether a broker that has missed that a member left may keep that one's queues for it, for some seconds. */
    boolean mayBeAwaited(Group group) {
        return leftUnseen.contains(group.name());
    }

    /** A resend is refused while only consumers run that would not receive it. */
    void stopPollingMembers(Group group) {
        if (group.application().polling()) {
            stopMembers(group);
        }
    }

    void stopMembers(Group group) {
        List.copyOf(group.members().keySet()).forEach(number -> stop(group, number));
    }

    /** The pop consumers of all groups share their connections, which open again when they are used. */
    void stopPopConsumers() {
        wire("").disconnect();
        clients.close();
    }

    /** After a master has changed, the clients connect to it and send their heartbeats. */
    void reconnect() {
        masterChangedAt = model.now();
        wires.values().forEach(Wire::disconnect);
        clients.close();
        if (model.liteGroup() != null) {
            model.liteGroup().forgetEvictions();
            model.liteGroup().consumersLost();
        }
        cluster.settle();
        for (Group group : model.groups()) {
            group.mayHaveForgottenRuns();
            for (Member member : group.members().values()) {
                member.reconnected();
                if (hasChangedStore) {
                    member.reconnectedAfterBreak();
                }
                heartbeat(group, member);
            }
        }
    }

    @Override
    public void close() {
        if (moves != null) {
            moves.application.close();
        }
        clients.close();
        wires.values().forEach(Wire::close);
        timer.close();
        cluster.close();
    }
}
