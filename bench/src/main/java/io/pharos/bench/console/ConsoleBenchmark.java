package io.pharos.bench.console;

import com.google.common.io.Closer;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import io.pharos.bench.load.BlockingConnection;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.Processes;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.Broker;
import io.pharos.bench.subject.BrokerGroup;
import io.pharos.bench.subject.Server;
import io.pharos.protocol.broker.CreateGroups;
import io.pharos.protocol.broker.CreateTopics;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the console on a name server and two brokers. */
@Command(name = "console", description = "The console's list pages in Chromium. The warm-up is in rounds.")
public final class ConsoleBenchmark extends Benchmark {

    /** Longer than the console reuses a list, so that every load queries the brokers. */
    private static final long PAUSE_MILLIS = 2100;

    /** Runs in the page: records when the first row of its table is there. */
    private static final String RECORD_LOAD = "new MutationObserver(() => { if (document.querySelector('tbody tr'))"
            + " window.loadMillis ??= performance.now(); }).observe(document, {childList: true, subtree: true})";

    @Option(names = "--topics", description = "on each broker")
    private int topics = 10_000;

    @Option(names = "--groups", description = "on each broker, each with offsets in a topic of its own")
    private int groups = 1000;

    @Option(names = "--chromium", description = "the browser")
    private Path chromium = Path.of(System.getenv().getOrDefault("CHROMIUM", "/usr/bin/chromium"));

    public ConsoleBenchmark() {
        super(3, "pages");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        BrokerGroup cluster = opened.register(new BrokerGroup(Server.Kind.PHAROS, launcher(List.of()), false));
        Broker first = cluster.add(Map.of("brokerName", "broker-1"));
        Broker second = cluster.add(Map.of("brokerName", "broker-2"));
        populate(first);
        populate(second);
        Path log = Files.createTempFile("bench-console-", ".log");
        opened.register(() -> Files.delete(log));
        List<String> command = List.of(pharos().toString(), "console", "--listen", "0", "-n", cluster.addresses());
        Process console = Processes.startUntil("Ctrl-C stops.", command, log);
        opened.register(() -> Processes.kill(console));
        Matcher urls = Pattern.compile("http://\\S+").matcher(Files.readString(log));
        String url = urls.results().findFirst().orElseThrow().group();
        try (Playwright playwright = Playwright.create()) {
            Page page = playwright
                    .chromium()
                    .launch(new BrowserType.LaunchOptions()
                            .setExecutablePath(chromium)
                            .setArgs(List.of("--disable-gpu")))
                    .newPage();
            page.addInitScript(RECORD_LOAD);
            page.navigate(url + "/brokers");
            page.waitForSelector("tbody tr");
            for (String list : List.of("topics", "groups")) {
                runner.measure(
                        list, () -> "Healthy", WarmUp.rounds(warmUp, 0), turn -> load(page, url + "/" + list, false));
            }
            second.server().freeze(true);
            for (String list : List.of("topics", "groups")) {
                runner.measure(
                        list, () -> "One broker frozen", WarmUp.NONE, turn -> load(page, url + "/" + list, true));
            }
        }
    }

    private static Map<String, Double> load(Page page, String url, boolean frozen) throws IOException {
        Machine.pause(Duration.ofMillis(PAUSE_MILLIS));
        page.navigate(url);
        page.waitForSelector("tbody tr");
        Number millis = (Number) Objects.requireNonNull(page.evaluate("window.loadMillis"));
        String text = page.innerText("main");
        if (text.contains("no data from broker-2") != frozen || text.contains("broker-1,")) {
            throw new IllegalStateException("the wrong brokers are marked: " + text);
        }
        return Map.of("ms", millis.doubleValue());
    }

    private void populate(Broker broker) throws IOException {
        int queues = BrokerGroup.QUEUES;
        try (BlockingConnection admin = new BlockingConnection(broker.port())) {
            admin.callChecked(new CreateTopics(IntStream.range(0, topics)
                    .mapToObj(i -> BrokerGroup.topic("topic-" + i))
                    .toList()));
            admin.callChecked(new CreateGroups(IntStream.range(0, groups)
                    .mapToObj(i -> GroupConfig.of("group-" + i))
                    .toList()));
            admin.sendAll(
                    groups * queues,
                    i -> new UpdateConsumerOffset(
                            "group-" + i / queues, "topic-" + i / queues % topics, i % queues, 0));
        }
    }
}
