package io.pharos.bench;

import static java.util.Objects.requireNonNull;

import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.route.TopicConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command line of {@code bench/console}. */
@Command(
        name = "bench/console",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measures the console on a name server and two brokers, and prints a table.")
public final class ConsoleBenchmark implements Callable<Integer> {
    private static final int QUEUES = 8;
    private static final int READ_WRITE = 6;

    /** Longer than the console reuses a list, so that every load queries the brokers. */
    private static final long PAUSE_MILLIS = 2100;

    /** Runs in the page: records when the first row of its table is there. */
    private static final String RECORD_LOAD = "new MutationObserver(() => { if (document.querySelector('tbody tr'))"
            + " window.loadMillis ??= performance.now(); }).observe(document, {childList: true, subtree: true})";

    @Option(names = "--topics", description = "on each broker")
    private int topics = 10_000;

    @Option(names = "--groups", description = "on each broker, each with offsets in a topic of its own")
    private int groups = 1000;

    @Option(names = "--rounds", description = "measured loads of each page")
    private int rounds = 5;

    @Option(names = "--warm-up", description = "loads before those")
    private int warmUp = 3;

    @Option(names = "--idle-seconds", description = "of each measurement of the brokers' CPU")
    private int idleSeconds = 20;

    @Option(names = "--port", description = "it and the 20 ports after it must be free")
    private int port = 29_876;

    @Option(names = "--root", required = true, hidden = true)
    private Path root = Path.of("");

    @Option(names = "--chromium", required = true, hidden = true)
    private Path chromium = Path.of("");

    private final List<Process> processes = new ArrayList<>();

    public static void main(String[] args) {
        System.exit(new CommandLine(new ConsoleBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("bench-console-");
        try {
            String nameServer = "127.0.0.1:" + port;
            startServer(directory, "nameserver", "nameserver --listen " + nameServer);
            List<Process> brokers = new ArrayList<>();
            for (int i = 1; i <= 2; i++) {
                brokers.add(startServer(
                        directory,
                        "broker-" + i,
                        "broker -n " + nameServer + " --listen 127.0.0.1:" + (port + 10 * i)
                                + " --set brokerIP1=127.0.0.1 --set brokerName=broker-" + i));
            }
            populate(nameServer);
            start(
                    directory.resolve("console.log"),
                    "Ctrl-C stops.",
                    List.of("console", "--listen", "0", "-n", nameServer));
            Matcher url = Pattern.compile("http://\\S+").matcher(Files.readString(directory.resolve("console.log")));
            measure(url.results().findFirst().orElseThrow().group(), brokers);
            return 0;
        } finally {
            for (Process process : processes) {
                process.destroyForcibly().waitFor();
            }
            try (Stream<Path> files = Files.walk(directory)) {
                files.sorted(Comparator.reverseOrder())
                        .forEach(file -> file.toFile().delete());
            }
        }
    }

    private void measure(String url, List<Process> brokers) throws IOException, InterruptedException {
        System.out.println("| Page | First load, ms | Median, ms | Range, ms |\n|---|---:|---:|---|");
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
            time(page, url, "topics", false);
            time(page, url, "groups", false);
            signal("-STOP", brokers.get(1));
            time(page, url, "topics", true);
            time(page, url, "groups", true);
            signal("-CONT", brokers.get(1));
        }
        // Lets the broker work off the requests that arrived while it was frozen.
        Thread.sleep(5000);
        double withConsole = cpuPercent(brokers);
        processes.get(processes.size() - 1).destroyForcibly().waitFor();
        System.out.printf(
                Locale.ROOT,
                "%nCPU of both brokers with no browser open: %.2f%% of a core; without the console: %.2f%%%n",
                withConsole,
                cpuPercent(brokers));
    }

    private void time(Page page, String url, String list, boolean frozen) throws InterruptedException {
        List<Long> millis = new ArrayList<>();
        int skipped = frozen ? 0 : warmUp;
        for (int round = 0; round < skipped + rounds; round++) {
            Thread.sleep(PAUSE_MILLIS);
            page.navigate(url + "/" + list);
            page.waitForSelector("tbody tr");
            millis.add(((Number) requireNonNull(page.evaluate("window.loadMillis"))).longValue());
            String text = page.innerText("main");
            if (text.contains("no data from broker-2") != frozen || text.contains("broker-1,")) {
                throw new IllegalStateException("the wrong brokers are marked: " + text);
            }
        }
        List<Long> sorted = millis.stream().skip(skipped).sorted().toList();
        System.out.printf(
                Locale.ROOT,
                "| %s%s | %d | %d | %d to %d |%n",
                list,
                frozen ? ", one broker frozen" : "",
                millis.get(0),
                sorted.get(rounds / 2),
                sorted.get(0),
                sorted.get(rounds - 1));
    }

    private double cpuPercent(List<Process> brokers) throws InterruptedException {
        long before = cpuNanos(brokers);
        Thread.sleep(idleSeconds * 1000L);
        return (cpuNanos(brokers) - before) / 1e7 / idleSeconds;
    }

    private static long cpuNanos(List<Process> brokers) {
        return brokers.stream()
                .mapToLong(
                        broker -> broker.info().totalCpuDuration().orElseThrow().toNanos())
                .sum();
    }

    private void populate(String nameServer) throws InterruptedException {
        AdminConfig config = new AdminConfig(List.of(nameServer), Duration.ofMinutes(1), null, null);
        try (AdminClient client = new AdminClient(config, Clock.system())) {
            while (Roster.read(client).brokers().size() < 2) {
                Thread.sleep(100);
            }
            for (BrokerClient broker : Roster.read(client).brokers()) {
                broker.putTopics(IntStream.range(0, topics)
                        .mapToObj(i -> new TopicConfig(
                                "topic-" + i, QUEUES, QUEUES, READ_WRITE, 0, false, "SINGLE_TAG", Map.of()))
                        .toList());
                broker.putGroups(IntStream.range(0, groups)
                        .mapToObj(i -> GroupConfig.of("group-" + i))
                        .toList());
                client.map(IntStream.range(0, groups * QUEUES).boxed().toList(), i -> {
                    broker.commit("group-" + i / QUEUES, "topic-" + i / QUEUES % topics, i % QUEUES, 0);
                    return i;
                });
            }
        }
    }

    private Process startServer(Path directory, String name, String line) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of(line.split(" ", -1)));
        arguments.addAll(List.of(
                "--set", "metricsPort=-1", "--data", directory.resolve(name).toString()));
        return start(directory.resolve(name + ".log"), "boot success", arguments);
    }

    private Process start(Path log, String ready, List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(arguments);
        command.add(0, root.resolve("pharos").toString());
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        processes.add(process);
        while (!Files.readString(log).contains(ready)) {
            if (!process.isAlive()) {
                throw new IOException("not started: " + Files.readString(log));
            }
            Thread.sleep(100);
        }
        return process;
    }

    private static void signal(String signal, Process process) throws IOException, InterruptedException {
        if (new ProcessBuilder("kill", signal, Long.toString(process.pid()))
                        .start()
                        .waitFor()
                != 0) {
            throw new IOException("kill " + signal + " failed");
        }
    }
}
