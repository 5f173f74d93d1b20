package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.internal.cli.Environment;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Two regions in this process, each with a name server, its controller and two replicas. They start as the guide says. */
final class RegionRig implements AutoCloseable {
    static final Path GUIDE = Path.of("../docs/operations/disaster-recovery.md");

    final ReplicaRig east;
    final ReplicaRig west;

    private final String nameServers;
    private final List<String> settings;
    private String options = "";

    /** Starts the name servers. Settings are {@code key=value}, for all brokers. */
    RegionRig(Path directory, String... settings) throws Exception {
        this(directory, Map.of(), settings);
    }

    /** The same with settings for both name servers. */
    RegionRig(Path directory, Map<String, String> forNameServers, String... settings) throws Exception {
        this.settings = List.of(settings);
        east = new ReplicaRig(directory.resolve("east"), 1, forNameServers);
        west = new ReplicaRig(directory.resolve("west"), 1, forNameServers);
        nameServers = east.nameServer(1) + ";" + west.nameServer(1);
    }

    /** The code blocks of a language in a section of the guide, each as its lines. */
    static List<List<String>> blocks(String heading, String language) throws IOException {
        String section =
                Files.readString(GUIDE).split("(?m)^## " + heading + "$", -1)[1].split("(?m)^## ", -1)[0];
        return Pattern.compile("(?s)```" + language + "\\n(.*?)```")
                .matcher(section)
                .results()
                .map(block -> block.group(1).lines().toList())
                .toList();
    }

    /** Starts a broker with the guide's keys, and this machine's addresses. */
    void start(ReplicaRig region, int machine, String... more) throws Exception {
        region.start(machine, settingsOf(region, more));
    }

    /** The same without waiting for its controller. */
    void launch(ReplicaRig region, int machine) throws Exception {
        region.launch(machine, settingsOf(region));
    }

    private String[] settingsOf(ReplicaRig region, String... more) throws IOException {
        Stream<String> guide = blocks("Set up", "properties").get(region == east ? 0 : 1).stream()
                .filter(line -> !line.startsWith("controllerAddr="));
        return Stream.of(
                        guide,
                        Stream.of("namesrvAddr=" + nameServers, "haAllow=127.0.0.1"),
                        settings.stream(),
                        Stream.of(more))
                .flatMap(each -> each)
                .toArray(String[]::new);
    }

    void start(ReplicaRig region) throws Exception {
        start(region, 1);
        start(region, 2);
    }

    /** Stops the name server first, so that the master cannot hand its role over. */
    void stop(ReplicaRig region) {
        region.stopNameServers();
        region.stop(1);
        region.stop(2);
    }

    void startAll() throws Exception {
        start(east);
        start(west);
        awaitReady("west");
    }

    /** Waits until the group could switch to a region. */
    void awaitReady(String region) {
        await().untilAsserted(() -> ok("mirror switch --dry-run --to " + region));
    }

    /** Waits until both standbys have the whole log. */
    void awaitCopied(ReplicaRig active, ReplicaRig standby) {
        await().untilAsserted(() -> {
            String end = active.info(active.awaitHealthy(), "commitLogMaxOffset");
            assertThat(List.of(standby.info(1, "commitLogMaxOffset"), standby.info(2, "commitLogMaxOffset")))
                    .containsOnly(end);
            assertThat(List.of(
                            standby.info(1, "pharosReplicationProblem"), standby.info(2, "pharosReplicationProblem")))
                    .containsOnly("");
        });
    }

    BrokerClient master(ReplicaRig region) {
        return region.broker(region.awaitHealthy());
    }

    /** Adds these options to all later commands. */
    void useOptions(String value) {
        options = " " + value;
    }

    TestCluster.Result run(String line) {
        return TestCluster.run(
                new Environment(Map.of("NAMESRV_ADDR", nameServers), InputStream.nullInputStream(), false, false),
                line + options + " --timeout 1m");
    }

    String ok(String line) {
        return expect(0, line);
    }

    /** Asserts the exit code, and returns all output. */
    String expect(int code, String line) {
        TestCluster.Result result = run(line);
        assertThat(result.code())
                .as("%s%n%s%s", line, result.out(), result.err())
                .isEqualTo(code);
        return result.out() + result.err();
    }

    /** Repeats a command until it succeeds. A refusal changes nothing, and a busy machine can cause one. */
    String eventually(String line) {
        AtomicReference<String> output = new AtomicReference<>();
        await().pollDelay(Duration.ZERO).untilAsserted(() -> output.set(ok(line)));
        return output.get();
    }

    /** Runs the commands of a section of the guide, and returns their output. */
    String follow(String heading) throws IOException {
        return blocks(heading, "sh").stream()
                .flatMap(List::stream)
                .map(line -> eventually(line.substring("pharos ".length())))
                .collect(Collectors.joining());
    }

    String nameServers() {
        return nameServers;
    }

    @Override
    public void close() {
        CompletableFuture<Void> other = CompletableFuture.runAsync(west::close, task -> new Thread(task).start());
        east.close();
        other.join();
    }
}
