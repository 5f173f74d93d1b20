package io.pharos.interop.peer;

import io.pharos.testkit.TestPorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The processes of one test class and their directory, {@code target/lab/<class>}. Closing it destroys the processes in
 * reverse start order and removes the brokers' stores. Configurations and logs stay until the next run.
 */
public final class Lab implements AutoCloseable {
    static final String MAIN = "io.pharos.app.Main";

    /** The options of the start script that affect a server's behavior. */
    static final List<String> OUR_OPTIONS = List.of(
            "-Xmx256m",
            "-Dio.netty.leakDetection.samplingInterval=8192",
            "--add-opens=java.base/java.nio=ALL-UNNAMED",
            "-Dio.netty.tryReflectionSetAccessible=true");

    private static final int ROUTE_POLL_MILLIS = 500;

    private final Path directory;
    private final List<String> clientOptions;
    private final Deque<Runnable> endings = new ArrayDeque<>();
    private int started;
    private List<String> clientPrefix = List.of();

    /**
     * A lab with an empty directory.
     *
     * @param clientOptions further options of the JVMs that Apache RocketMQ's clients run in
     */
    public Lab(Class<?> test, String... clientOptions) {
        this(test.getSimpleName(), clientOptions);
    }

    /** The same with the name of its directory, for a test that needs several labs. */
    public Lab(String name, String... clientOptions) {
        this.clientOptions = List.of(clientOptions);
        directory = Path.of("target", "lab", name).toAbsolutePath();
        remove(directory);
    }

    /** Starts a name server with Apache RocketMQ's defaults, and waits until it responds. */
    public NameServer nameServer(NameServer.Kind kind) {
        return nameServer(kind, Map.of());
    }

    /** Starts a name server with further keys in its configuration file, and waits until it responds. */
    public NameServer nameServer(NameServer.Kind kind, Map<String, String> keys) {
        return startNameServer(kind, Release.V5_5_0, keys).awaitReady();
    }

    /** Starts the name server of a release of Apache RocketMQ, and waits until it responds. */
    public NameServer nameServer(Release release) {
        return startNameServer(NameServer.Kind.STOCK, release, Map.of()).awaitReady();
    }

    private NameServer startNameServer(NameServer.Kind kind, Release release, Map<String, String> keys) {
        int port = TestPorts.reserve();
        Path home = home(kind == NameServer.Kind.STOCK ? "stock-namesrv" : "pharos-namesrv");
        Path file = home.resolve("namesrv.conf");
        List<String> lines = new ArrayList<>(List.of("listenPort=" + port));
        if (kind == NameServer.Kind.PHAROS) {
            lines.add("metricsPort=0");
        }
        keys.forEach((key, value) -> lines.add(key + "=" + value));
        try {
            Files.createDirectories(home);
            Files.write(file, lines);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
        if (release == Release.V4_9_7) {
            writeConf(home, "logback_namesrv.xml", "<configuration/>");
        }
        ChildJvm.Launch launch = kind == NameServer.Kind.STOCK
                ? new ChildJvm.Launch(
                        home,
                        release.classpath(),
                        Stream.concat(release.options().stream(), Stream.of("-Xmx256m"))
                                .toList(),
                        "org.apache.rocketmq.namesrv.NamesrvStartup",
                        List.of("-c", file.toString()))
                : new ChildJvm.Launch(
                        home,
                        ownClasspath(),
                        withClassData(OUR_OPTIONS),
                        MAIN,
                        List.of("nameserver", "-c", file.toString()));
        NameServer server = new NameServer(launch, port);
        return keep(server, server::close);
    }

    /** A broker; it may still be starting when this returns. */
    public Broker broker(BrokerSpec spec) {
        return broker(spec, ownClasspath());
    }

    /** The same with the class path of another build of Pharos. */
    public Broker broker(BrokerSpec spec, String classpath) {
        Path home = home(spec.name() + "-" + spec.id());
        Broker broker = spec.kind() == Broker.Kind.PHAROS
                ? PharosBroker.start(home, spec, classpath)
                : ApacheBroker.start(home, spec);
        return keep(broker, broker::close);
    }

    /** Name server and broker as {@code ./pharos standalone} runs them; they are starting when this returns. */
    public Standalone standalone(String... options) {
        Standalone standalone = Standalone.start(home("standalone"), ownClasspath(), List.of(options));
        return keep(standalone, standalone::close);
    }

    /** Starts further clients of Apache RocketMQ after a prefix, such as one that enters a network namespace. */
    public void runClientsAfter(List<String> prefix) {
        clientPrefix = prefix;
    }

    List<String> clientPrefix() {
        return clientPrefix;
    }

    /** Starts the {@code pharos} command. Its output goes to {@code output.log}. */
    public ChildJvm pharos(String... arguments) {
        return pharos(List.of(), List.of(arguments));
    }

    /** The same after a prefix, such as one that enters a network namespace. */
    public ChildJvm pharos(List<String> prefix, List<String> arguments) {
        return pharos(prefix, ownClasspath(), arguments);
    }

    /** The same with the class path of another build. */
    public ChildJvm pharos(List<String> prefix, String classpath, List<String> arguments) {
        List<String> options = classpath.equals(ownClasspath()) ? withClassData(OUR_OPTIONS) : OUR_OPTIONS;
        ChildJvm child =
                ChildJvm.start(new ChildJvm.Launch(prefix, home("pharos"), classpath, options, MAIN, arguments), true);
        return keep(child, child::close);
    }

    /** Starts an application from its executable jar. */
    public ChildJvm springBoot(Path jar, List<String> arguments) {
        ChildJvm child = ChildJvm.startJar(home("spring-boot"), jar, arguments);
        return keep(child, child::close);
    }

    /** Starts a steady load on a topic. */
    public Workload workload(Release release, String nameServers, String topic, int routeRefreshMillis) {
        ChildJvm child = agent(
                release,
                List.of(),
                home("workload"),
                "io.pharos.interop.agent.WorkloadAgent",
                List.of(nameServers, topic, Integer.toString(routeRefreshMillis)));
        return new Workload(keep(child, child::close));
    }

    /** The command line tools. */
    public MqAdmin mqAdmin() {
        return mqAdmin(Release.V5_5_0);
    }

    /** The same of a release. */
    public MqAdmin mqAdmin(Release release) {
        if (!clientOptions.isEmpty() || !clientPrefix.isEmpty()) {
            return ownTools(toolsProcess(release));
        }
        MqAdmin admin = IdleTools.borrow(release);
        return keep(admin, admin::close);
    }

    /** The same, signing what it sends. */
    public MqAdmin mqAdmin(String accessKey, String secretKey) {
        Path home = home("mqadmin");
        writeConf(home, "tools.yml", "accessKey: " + accessKey + "\nsecretKey: " + secretKey + "\n");
        return ownTools(toolsProcess(Release.V5_5_0, home));
    }

    private MqAdmin ownTools(ChildJvm child) {
        MqAdmin admin = new MqAdmin(new AgentProcess(child), child::close);
        return keep(admin, admin::close);
    }

    ChildJvm toolsProcess(Release release) {
        return toolsProcess(release, home("mqadmin"));
    }

    private ChildJvm toolsProcess(Release release, Path home) {
        // The 4.x tools do not run without this file.
        writeConf(home, "logback_tools.xml", "<configuration/>");
        return agent(release, List.of(), home, "io.pharos.interop.agent.AdminAgent", List.of());
    }

    static void writeConf(Path home, String file, String text) {
        try {
            Files.writeString(Files.createDirectories(home.resolve("conf")).resolve(file), text);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to " + home, e);
        }
    }

    /** A producer that polls routes twice a second. */
    public ApacheProducer producer(String nameServers, String group) {
        return producer(nameServers, group, ROUTE_POLL_MILLIS);
    }

    /** A producer that polls routes at the given interval. */
    public ApacheProducer producer(String nameServers, String group, int pollMillis) {
        return producer(List.of(nameServers, group, Integer.toString(pollMillis)));
    }

    /** A producer that signs what it sends. */
    public ApacheProducer producer(String nameServers, String group, String accessKey, String secretKey) {
        return producer(List.of(nameServers, group, Integer.toString(ROUTE_POLL_MILLIS), accessKey, secretKey));
    }

    private ApacheProducer producer(List<String> arguments) {
        ApacheProducer producer =
                new ApacheProducer(agent("producer", "io.pharos.interop.agent.ProducerAgent", arguments));
        return keep(producer, producer::close);
    }

    /** Apache RocketMQ's store on a directory. */
    public ApacheStore store(Path directory, int segmentBytes, int queueFileBytes) {
        List<String> arguments = ApacheStore.arguments(directory, segmentBytes, queueFileBytes);
        ApacheStore store = new ApacheStore(agent("store", "io.pharos.interop.agent.StoreAgent", arguments));
        return keep(store, store::close);
    }

    /** A consumer from the first message on that polls routes twice a second. */
    public ApacheConsumer consumer(String nameServers, String group, List<String> topics) {
        List<String> arguments = new ArrayList<>(List.of(nameServers, group, Integer.toString(ROUTE_POLL_MILLIS)));
        arguments.addAll(topics);
        ApacheConsumer consumer =
                new ApacheConsumer(agent("consumer", "io.pharos.interop.agent.ConsumerAgent", arguments));
        return keep(consumer, consumer::close);
    }

    /** A producer of a release that supports all send modes and polls routes twice a second. */
    public Sender sender(Release release, String nameServers, String group) {
        return sender(release, nameServers, group, ROUTE_POLL_MILLIS);
    }

    /** The same with the given poll interval. */
    public Sender sender(Release release, String nameServers, String group, int pollMillis) {
        List<String> arguments = List.of(nameServers, group, Integer.toString(pollMillis));
        Sender sender =
                new Sender(agent(release, List.of(), home("sender"), "io.pharos.interop.agent.SenderAgent", arguments));
        return keep(sender, sender::close);
    }

    /** A process with a transactional producer of a release. */
    public DeferredClient deferredClient(Release release, String nameServers, String group) {
        ChildJvm child = agent(
                release,
                List.of(),
                home("deferred"),
                "io.pharos.interop.agent.DeferredAgent",
                List.of(nameServers, group));
        return keep(new DeferredClient(child), child::kill);
    }

    /** A process with a release's signed producer and consumer. See {@code SignedAgent} for its commands. */
    public DeferredClient signedClient(Release release, String nameServers, String user, String secret) {
        ChildJvm child = agent(
                release,
                List.of(),
                home("signed"),
                "io.pharos.interop.agent.SignedAgent",
                List.of(nameServers, user, secret));
        return keep(new DeferredClient(child), child::kill);
    }

    /** A Spring Boot application on the client 5.5.0. See {@code SpringAgent} for its commands. */
    public DeferredClient springClient(String nameServers) {
        String spring = Stream.of(System.getProperty("java.class.path").split(":", -1))
                .filter(jar -> jar.matches(".*/(rocketmq-spring|spring)-[^/]*\\.jar"))
                .collect(Collectors.joining(":"));
        ChildJvm child = ChildJvm.start(
                new ChildJvm.Launch(
                        List.of(),
                        home("spring"),
                        Release.V5_5_0.agentClasspath() + ":" + spring,
                        Release.V5_5_0.options(),
                        "io.pharos.interop.agent.SpringAgent",
                        List.of(nameServers)),
                false);
        return keep(new DeferredClient(child), child::kill);
    }

    /** A process for consumers of a release. */
    public Receiver receiver(Release release, String nameServers) {
        return receiver(release, List.of(), nameServers);
    }

    /** The same in a network namespace. */
    public Receiver receiver(Release release, NetworkNamespace namespace, String nameServers) {
        return receiver(release, namespace.prefix(), nameServers);
    }

    private Receiver receiver(Release release, List<String> prefix, String nameServers) {
        Receiver receiver = new Receiver(agent(
                release, prefix, home("receiver"), "io.pharos.interop.agent.ReceiverAgent", List.of(nameServers)));
        return keep(receiver, receiver::close);
    }

    /** Adds the class data archive of {@link #ownClasspath} to JVM options. */
    static List<String> withClassData(List<String> options) {
        return Stream.concat(options.stream(), ClassDataArchive.optionsOfPharos().stream())
                .toList();
    }

    /** The jars that the launcher loads. */
    public static String ownClasspath() {
        return classpathOf(Path.of("../../app/target/pharos").toAbsolutePath().normalize());
    }

    /** The same for an unpacked archive. */
    public static String classpathOf(Path build) {
        try {
            String list = "lib/pharos-app.jar:" + Files.readString(build.resolve("lib/classpath"));
            return Stream.of(list.strip().split(":", -1))
                    .map(jar -> build.resolve(jar).toString())
                    .collect(Collectors.joining(File.pathSeparator));
        } catch (IOException e) {
            throw new UncheckedIOException("no packaged build in " + build, e);
        }
    }

    /** Starts the kind of name server under test: Pharos, or Apache RocketMQ with {@code -Dinterop.subject=STOCK}. */
    public NameServer subject(Map<String, String> keys) {
        return nameServer(NameServer.Kind.valueOf(System.getProperty("interop.subject", "PHAROS")), keys);
    }

    ChildJvm agent(String name, String mainClass, List<String> arguments) {
        return agent(home(name), mainClass, arguments);
    }

    private ChildJvm agent(Path home, String mainClass, List<String> arguments) {
        return agent(Release.V5_5_0, List.of(), home, mainClass, arguments);
    }

    ChildJvm agent(Release release, List<String> prefix, Path home, String mainClass, List<String> arguments) {
        List<String> options = new ArrayList<>(release.options());
        options.add("-Xmx256m");
        options.addAll(clientOptions);
        ChildJvm.Launch launch = new ChildJvm.Launch(
                prefix.isEmpty() ? clientPrefix : prefix,
                home,
                release.agentClasspath(),
                options,
                mainClass,
                arguments);
        return ChildJvm.start(launch, false);
    }

    public synchronized Path home(String name) {
        started++;
        Path home = directory.resolve(started + "-" + name);
        try {
            return Files.createDirectories(home);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create " + home, e);
        }
    }

    synchronized <T> T keep(T thing, Runnable ending) {
        endings.push(ending);
        return thing;
    }

    @Override
    public synchronized void close() {
        while (!endings.isEmpty()) {
            endings.pop().run();
        }
        try (Stream<Path> homes = Files.list(directory)) {
            homes.map(home -> home.resolve("store")).forEach(Lab::remove);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot clean " + directory, e);
        }
    }

    /** Deletes a directory with its contents, if it exists. */
    public static void remove(Path directory) {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> paths = Files.walk(directory)) {
            List<Path> deepestFirst = paths.sorted(Comparator.reverseOrder()).collect(Collectors.toList());
            for (Path path : deepestFirst) {
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot remove " + directory, e);
        }
    }
}
