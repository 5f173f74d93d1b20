package io.pharos.simulation.client;

import io.pharos.protocol.broker.MessageQueue;
import io.pharos.simulation.cluster.Operator;
import io.pharos.simulation.cluster.Site;
import io.pharos.simulation.cluster.Time;
import io.pharos.simulation.history.History;
import io.pharos.simulation.history.Period;
import io.pharos.simulation.history.Reading;
import io.pharos.simulation.internal.runtime.Machine;
import io.pharos.simulation.internal.runtime.SimulatedProcess;
import io.pharos.simulation.scenario.Names;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

/** Starts and stops the applications by their names in a scenario. A consumer's name is also its group's. */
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
            Map.entry("probe", RevokedUsers::start),
            Map.entry(SAMPLE, client -> PharosApplications.sendDistinctKeys(client, SAMPLE_KEYS)));

    private static final Map<String, Consumer> CONSUMERS = Map.of(
            "plain", new Consumer(Names.ORDERS, "", PharosApplications::listen),
            "apache-plain", new Consumer(Names.ORDERS, "", ApacheApplications::listen),
            "keys", new Consumer(Names.ORDERS, " --attribute key.max.inflight=1", PharosApplications::listenByPop),
            "orderly", new Consumer(Names.ORDERS, " --ordered", PharosApplications::listenInOrder),
            "busy", new Consumer(Names.ORDERS, " --ordered", PharosApplications::listenSlowlyInOrder),
            "apache-orderly", new Consumer(Names.ORDERS, " --ordered", ApacheApplications::listenInOrder),
            "polling", new Consumer(Names.ORDERS, " --ordered", PharosApplications::poll),
            "audit-orders", new Consumer(Names.ORDERS, "", PharosApplications::listen),
            "audit-archive", new Consumer(Names.ARCHIVE, "", PharosApplications::listen),
            "audit-scratch", new Consumer(Names.SCRATCH, "", PharosApplications::listen));

    private static final double START_RETRY_SECONDS = 5;
    private static final int START_ATTEMPTS = 40;

    private final Site site;
    private final Operator operator;
    private final History history;
    private final Map<String, Running> running = new LinkedHashMap<>();
    private final Map<String, Reading> readings = new LinkedHashMap<>();
    private int processes;

    private interface Program {
        void start(Client client) throws Exception;
    }

    /** A group that is created with options asks for order. */
    private record Consumer(String topic, String groupOptions, Program program) {}

    private record Running(SimulatedProcess process, Client client, Period period) {}

    public Applications(Site site, Operator operator) {
        this.site = site;
        this.operator = operator;
        history = site.history;
    }

    public void start(String name) {
        start(name, false);
    }

    /** Starts an application unless it runs. One whose startup fails is started again, as a supervisor would. */
    public void start(String name, boolean sharesKeys) {
        Consumer consumer = CONSUMERS.get(name);
        Program program = consumer == null ? PRODUCERS.get(Names.programOf(name)) : consumer.program();
        if (program == null) {
            throw new IllegalArgumentException("there is no client '" + name + "'");
        }
        if (consumer != null && !readings.containsKey(name)) {
            operator.run("group create " + name + consumer.groupOptions());
            beginReading(name);
        }
        for (int attempt = 0; attempt < START_ATTEMPTS && !running.containsKey(name); attempt++) {
            launch(new Client(name, ++processes, sharesKeys, site, readings.get(name)), program);
        }
    }

    private void beginReading(String name) {
        Consumer consumer = CONSUMERS.get(name);
        readings.put(
                name,
                history.beginReading(
                        name, consumer.topic(), !consumer.groupOptions().isEmpty()));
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
        Period period = history.beginPeriod();
        if (client.reading != null) {
            client.reading.running.add(period);
        }
        running.put(client.name, new Running(process, client, period));
    }

    public void stop(String name) {
        Running stopping = running.remove(name);
        if (stopping != null) {
            stopping.period().endAt(history.now());
            try {
                stopping.process().submit("stop", stopping.client().stopping()).join();
            } catch (CompletionException failure) {
                history.note(name + " did not stop cleanly: " + failure.getCause());
            }
            stopping.process().kill();
        }
    }

    /** Resets a stopped group to the oldest message. If that fails, the group goes on where it was. */
    public void replay(String name) {
        if (readings.containsKey(name)) {
            stop(name);
            String topic = readings.get(name).topic;
            if (operator.run("group reset " + name + " --topic " + topic + " --to earliest --yes")
                    .hasSucceeded()) {
                beginReading(name);
            }
            start(name);
        }
    }

    /** Starts the consumers that the scenario has stopped. */
    public void resumeConsumers() {
        List.copyOf(readings.keySet()).forEach(this::start);
    }

    public void stopProducers() {
        List.copyOf(running.keySet()).stream()
                .filter(name -> !CONSUMERS.containsKey(name))
                .forEach(this::stop);
    }

    public void stopAll() {
        List.copyOf(running.keySet()).forEach(this::stop);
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
