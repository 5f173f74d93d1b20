package io.pharos.simulation.client;

import io.pharos.protocol.broker.MessageQueue;
import io.pharos.simulation.cluster.Operator;
import io.pharos.simulation.cluster.Site;
import io.pharos.simulation.cluster.Time;
import io.pharos.simulation.history.History;
import io.pharos.simulation.history.MemberEvent;
import io.pharos.simulation.history.Period;
import io.pharos.simulation.history.Reading;
import io.pharos.simulation.history.Subscription;
import io.pharos.simulation.history.Subscription.Way;
import io.pharos.simulation.internal.runtime.Machine;
import io.pharos.simulation.internal.runtime.SimulatedProcess;
import io.pharos.simulation.scenario.Names;
import io.pharos.simulation.scenario.Step.Verb;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;

/** Starts and stops the applications by their names in a scenario. A consumer's group has the name of its program. */
public final class Applications {
    /** The producer that shows how keys are spread at the end. */
    public static final String SAMPLE = "sample";

    public static final int SAMPLE_KEYS = 600;

    private static final Map<String, Program> PRODUCERS = Map.ofEntries(
            Map.entry("keyed", PharosApplications::sendWithKeys),
            Map.entry("keyless", client -> PharosApplications.sendWithoutKeys(client, Names.ORDERS)),
            Map.entry("keyless-once", PharosApplications::sendOneWithoutKey),
            Map.entry("archive", client -> PharosApplications.sendWithoutKeys(client, Names.ARCHIVE)),
            Map.entry("scratch", PharosApplications::sendSomeTimed),
            Map.entry("apache-sync", client -> ApacheApplications.sendSynchronously(client, Names.ORDERS)),
            Map.entry("apache-archive", client -> ApacheApplications.sendSynchronously(client, Names.ARCHIVE)),
            Map.entry("apache-async", ApacheApplications::sendAsynchronously),
            Map.entry("apache-oneway", ApacheApplications::sendOneWay),
            Map.entry("apache-keyed", ApacheApplications::sendWithKeys),
            Map.entry("go-keyed", RouteFollower.GO::sendWithKeys),
            Map.entry("proxy-keyed", RouteFollower.PROXY::sendWithKeys),
            Map.entry("http-keyed", HttpApplications::sendWithKeys),
            Map.entry("http-keyless", HttpApplications::sendWithoutKeys),
            Map.entry("transactions", PharosApplications::sendTransactions),
            Map.entry("apache-transactions", ApacheApplications::sendTransactions),
            Map.entry("deadlines", TimerApplications::keepDeadlines),
            Map.entry("deadline-audit", TimerApplications::audit),
            Map.entry("checker", PharosApplications::startChecker),
            Map.entry("dead-letters", PharosApplications::auditDeadLetters),
            Map.entry("probe", RevokedUsers::start),
            Map.entry("codes", ExpiryApplications::sendCodes),
            Map.entry("code-workers", ExpiryApplications::deliverCodes),
            Map.entry("code-letters", ExpiryApplications::auditLetters),
            Map.entry(SAMPLE, client -> PharosApplications.sendDistinctKeys(client, SAMPLE_KEYS)));

    private static final String BY_KEY = " --attribute key.max.inflight=1";
    private static final String BY_QUEUE = " --ordered";

    private static final Map<String, Consumer> CONSUMERS = Map.ofEntries(
            Map.entry("plain", new Consumer(Way.PULL, "", PharosApplications::listen)),
            Map.entry("popping", new Consumer(Way.POP, "", PharosApplications::listenByPop)),
            Map.entry("apache-plain", new Consumer(Way.APACHE_PULL, "", ApacheApplications::listen)),
            Map.entry("keys", new Consumer(Way.POP, BY_KEY, PharosApplications::listenByPop)),
            Map.entry("fifo", new Consumer(Way.ORDERED_POP, BY_QUEUE, PharosApplications::listenInOrderByPop)),
            Map.entry("http", new Consumer(Way.HTTP, BY_KEY, HttpApplications::work)),
            Map.entry("orderly", new Consumer(Way.PULL, BY_QUEUE, PharosApplications::listenInOrder)),
            Map.entry("busy", new Consumer(Way.PULL, BY_QUEUE, PharosApplications::listenSlowlyInOrder)),
            Map.entry("apache-orderly", new Consumer(Way.APACHE_PULL, BY_QUEUE, ApacheApplications::listenInOrder)),
            Map.entry("polling", new Consumer(Way.POLL, BY_QUEUE, PharosApplications::poll)),
            Map.entry("audit-orders", new Consumer(Way.PULL, "", PharosApplications::audit)),
            Map.entry("audit-archive", new Consumer(Way.PULL, "", PharosApplications::audit)),
            Map.entry("audit-scratch", new Consumer(Way.PULL, "", PharosApplications::audit)));

    private static final double START_RETRY_SECONDS = 5;
    private static final int START_ATTEMPTS = 40;

    private final Site site;
    private final Operator operator;
    private final History history;
    private final Map<String, Running> running = new LinkedHashMap<>();
    private final Map<String, Reading> readings = new LinkedHashMap<>();

    /** The words with which each application was first started. */
    private final Map<String, List<String>> options = new LinkedHashMap<>();

    private final Set<String> starting = new HashSet<>();
    private final Set<String> crashed = new HashSet<>();
    private int processes;

    private interface Program {
        void start(Client client) throws Exception;
    }

    /** A group that is created with options asks for order. */
    private record Consumer(Way way, String groupOptions, Program program) {}

    private record Running(SimulatedProcess process, Client client, Period period) {}

    public Applications(Site site, Operator operator) {
        this.site = site;
        this.operator = operator;
        history = site.history;
    }

    public void start(String name) {
        start(name, List.of());
    }

    /** Starts an application unless it runs. One whose startup fails is started again, as a supervisor would. */
    public void start(String name, List<String> words) {
        String group = Names.programOf(name);
        Consumer consumer = CONSUMERS.get(group);
        Program program = consumer == null ? PRODUCERS.get(group) : consumer.program();
        if (program == null) {
            throw new IllegalArgumentException("there is no client '" + name + "'");
        }
        options.putIfAbsent(name, words);
        crashed.remove(name);
        if (!starting.add(name)) {
            return;
        }
        if (consumer != null && !readings.containsKey(group)) {
            boolean fails = words.contains("failing");
            operator.run("group create " + group + consumer.groupOptions()
                    + (fails
                            ? Subscription.policyOptions(
                                    consumer.way(), !consumer.groupOptions().isEmpty(), words.contains("levels"))
                            : ""));
            beginReading(group, fails);
        }
        boolean sharesKeys = options.get(name).contains("shared");
        for (int attempt = 0; attempt < START_ATTEMPTS && !running.containsKey(name); attempt++) {
            launch(new Client(name, ++processes, sharesKeys, site, readings.get(group)), program);
        }
        starting.remove(name);
    }

    private void beginReading(String group, boolean fails) {
        Consumer consumer = CONSUMERS.get(group);
        String topic = group.startsWith("audit-") ? group.substring("audit-".length()) : Names.ORDERS;
        boolean isOrdered = !consumer.groupOptions().isEmpty();
        readings.put(group, history.beginReading(new Subscription(group, topic, consumer.way(), isOrdered, fails)));
    }

    private void launch(Client client, Program program) {
        // A broker tells proxies apart by their hosts. All other applications share one.
        Machine machine = client.name.startsWith("proxy-") ? site.newMachine(client.name) : site.applications;
        SimulatedProcess process = new SimulatedProcess(machine, client.name);
        try {
            process.submit("main", () -> {
                        program.start(client);
                        return true;
                    })
                    .join();
        } catch (CompletionException failure) {
            history.note(client.name + " did not start: " + failure.getCause());
            process.kill();
            Time.sleep(START_RETRY_SECONDS);
            return;
        }
        noteEvent(client, Verb.START);
        resume(process, client);
    }

    private void resume(SimulatedProcess process, Client client) {
        Period period = history.beginPeriod();
        if (client.reading != null) {
            client.reading.running.add(period);
        } else if (Names.programOf(client.name).matches(".*transactions|checker")) {
            history.checkers.add(period);
        }
        running.put(client.name, new Running(process, client, period));
    }

    private void noteEvent(Client client, Verb kind) {
        if (client.reading != null) {
            history.beginMemberEvent(client.reading, kind, client.process).endAt(history.now());
        }
    }

    public void stop(String name) {
        crashed.remove(name);
        Running stopping = running.remove(name);
        if (stopping != null) {
            stopping.period().endAt(history.now());
            stopping.process().thaw();
            noteEvent(stopping.client(), Verb.STOP);
            try {
                stopping.process().submit("stop", stopping.client().stopping()).join();
            } catch (CompletionException failure) {
                history.note(name + " did not stop cleanly: " + failure.getCause());
            }
            stopping.process().kill();
            noteEvent(stopping.client(), Verb.STOP);
        }
    }

    /** Kills an application, and starts it again later. */
    public void crash(String name, int seconds) {
        Running victim = running.remove(name);
        if (victim != null) {
            victim.period().endAt(history.now());
            victim.process().kill();
            noteEvent(victim.client(), Verb.CRASH);
            crashed.add(name);
            Time.spawn(() -> {
                Time.sleep(seconds);
                if (crashed.contains(name)) {
                    start(name);
                }
            });
        }
    }

    /** Freezes a consumer for a time. */
    public void hang(String name, int seconds) {
        Running victim = running.get(name);
        if (victim != null && !victim.process().isFrozen()) {
            victim.period().endAt(history.now());
            victim.process().freeze();
            MemberEvent event = history.beginMemberEvent(victim.client().reading, Verb.HANG, victim.client().process);
            Time.spawn(() -> {
                Time.await(seconds, () -> !victim.equals(running.get(name)));
                event.endAt(history.now());
                if (victim.equals(running.get(name))) {
                    victim.process().thaw();
                    resume(victim.process(), victim.client());
                }
            });
        }
    }

    /** Resets a stopped group to the oldest message. If that fails, the group goes on where it was. */
    public void replay(String group) {
        Reading reading = readings.get(group);
        if (reading != null) {
            List.copyOf(options.keySet()).stream()
                    .filter(name -> Names.programOf(name).equals(group))
                    .forEach(this::stop);
            if (operator.run("group reset " + group + " --topic " + reading.topic + " --to earliest --yes")
                    .hasSucceeded()) {
                beginReading(group, reading.fails);
            }
            start(group);
        }
    }

    /** Stops all applications for an action, and starts them again. */
    public void restartAround(Runnable action) {
        List<String> names = List.copyOf(running.keySet());
        stopAll();
        action.run();
        names.forEach(this::start);
    }

    /** Starts the first consumer of each group, if the scenario has stopped it. */
    public void resumeConsumers() {
        List.copyOf(readings.keySet()).forEach(this::start);
    }

    public void stopProducers() {
        List.copyOf(options.keySet()).stream()
                .filter(name -> !CONSUMERS.containsKey(Names.programOf(name)))
                .forEach(this::stop);
    }

    public void stopAll() {
        List.copyOf(options.keySet()).forEach(this::stop);
    }

    /** The queues of a topic that its route offers to producers now. */
    public List<MessageQueue> writableQueues(String topic) {
        SimulatedProcess process = new SimulatedProcess(site.applications, "route");
        List<MessageQueue> queues = process.submit("main", () -> {
                    try (RawClient raw = new RawClient(
                            site.cluster.nameServerAddresses(), Names.APPLICATION_USER, Duration.ofSeconds(3))) {
                        return raw.route(topic).stream()
                                .flatMap(route -> RouteFollower.writableQueues(route, topic))
                                .toList();
                    }
                })
                .join();
        process.kill();
        return queues;
    }
}
