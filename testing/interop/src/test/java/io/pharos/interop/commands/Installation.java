package io.pharos.interop.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.ClusterCatalog;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.CommandRunner;
import io.pharos.interop.peer.Lab;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A name server, two broker groups that check rights, and the command line, all of one build. It performs steps. */
final class Installation implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int TRANSACTION_PREPARED = 4;
    private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)");
    private static final Pattern MEMBER = Pattern.compile("\"(\\w+)\":\"([^\"]+)\"");

    /** These have neither {@code --output} nor the options of a connection. */
    private static final Set<String> LOCAL = Set.of("version", "completion", "console");

    private final Map<String, Broker> brokers = new TreeMap<>();
    private final Map<String, String> variables = new HashMap<>();
    private final String nameServer = "127.0.0.1:" + TestPorts.reserve();
    private final Lab lab;
    private final String classpath;
    private final CommandRunner commands;
    private final AdminClient admin;

    /** Starts the processes. Call {@link #awaitBrokers} next. */
    Installation(Lab lab, String classpath) throws IOException {
        this.lab = lab;
        this.classpath = classpath;
        lab.pharos(
                List.of(),
                classpath,
                List.of("nameserver", "--listen", nameServer, "--data", ".", "--set", "metricsPort=0"));
        commands = new CommandRunner(lab, classpath, nameServer);
        launch("a");
        launch("b");
        admin = new AdminClient(
                new AdminConfig(List.of(nameServer), TIMEOUT, null, new Credential("admin", "admin-secret")),
                Clock.system());
        variables.put("nameServer", nameServer);
        write("admin.json", "{\"credentials\": [{\"accessKey\": \"admin\", \"secretKey\": \"admin-secret\"}]}");
    }

    private void launch(String name) {
        BrokerSpec spec = BrokerSpec.master(name, nameServer)
                .as(Broker.Kind.PHAROS)
                .with("authenticationEnabled", "true")
                .with("authorizationEnabled", "true")
                .with("initAuthenticationUser", "{\"username\":\"admin\",\"password\":\"admin-secret\"}")
                .with("innerClientAuthenticationCredentials", "{\"accessKey\":\"servers\",\"secretKey\":\"s\"}")
                .with("diskMaxUsedSpaceRatio", "95")
                .with("permissionGraceSeconds", "0");
        Broker broker = lab.broker(spec, classpath);
        brokers.put(name, broker);
        variables.put(name, broker.address());
    }

    void awaitBrokers() {
        brokers.forEach((name, broker) -> broker.awaiting(name + " registers")
                .until(() -> Roster.read(admin).registered().contains(name)));
    }

    CommandRunner commands() {
        return commands;
    }

    /** Sets the dates that steps use. All builds get the same, even at midnight. */
    void setToday(LocalDate today) {
        variables.put("today", today.toString());
        variables.put("later", today.plusDays(2).toString());
    }

    Set<String> state() {
        return ClusterState.read(
                admin,
                brokers.values().stream()
                        .filter(broker -> broker.child().isAlive())
                        .map(broker -> client(broker.name()))
                        .toList());
    }

    /** Starts a command, with JSON output and as a super user unless it says otherwise. */
    void start(Step step) {
        List<String> words = new ArrayList<>(expand(step.words()));
        if (!LOCAL.contains(words.get(0))) {
            if (!words.contains("-o") && !Set.of("consume", "export").contains(words.get(0))) {
                words.addAll(List.of("-o", "json"));
            }
            Map.of("--credentials", "admin.json", "--timeout", "1m").forEach((option, value) -> {
                if (!words.contains(option)) {
                    words.addAll(List.of(option, value));
                }
            });
        }
        commands.start(step.input(), words);
    }

    /** Waits for the latest command. The texts in its JSON become variables. */
    CommandRunner.Result finish() {
        CommandRunner.Result result = commands.await();
        MEMBER.matcher(result.out()).results().forEach(member -> variables.put(member.group(1), member.group(2)));
        return result;
    }

    /** Performs a step that starts with {@code @}. */
    void prepare(Step step) throws IOException {
        List<String> words = expand(step.words());
        List<String> rest = words.subList(2, words.size());
        switch (words.get(0)) {
            case "@file" -> write(words.get(1), String.join("\n", rest) + "\n");
            case "@letter" -> {
                MessageId id = send(rest.get(0), rest.get(1), 0, rest.subList(2, rest.size()));
                client("a").call(new SendBack(id.physicalOffset(), words.get(1), -1, null, null, false, 16));
            }
            case "@half" ->
                send(words.get(1), rest.get(0), TRANSACTION_PREPARED, List.of("TRAN_MSG=true", "PGROUP=shop"));
            case "@stop" -> {
                broker(words.get(1)).child().terminate();
                await(step.line())
                        .atMost(TIMEOUT)
                        .until(() -> !Roster.read(admin).registered().contains(words.get(1)));
            }
            case "@restart" -> broker(words.get(1)).restart();
            case "@start" -> {
                launch(words.get(1));
                awaitBrokers();
                // A new broker refuses the super user until it has that user's latest change.
                BrokerClient started = client(words.get(1));
                await(step.line()).atMost(TIMEOUT).ignoreExceptions().until(() -> {
                    ClusterCatalog.sync(started);
                    return !started.topics().isEmpty();
                });
            }
            default -> throw new IllegalArgumentException("unknown step: " + step.line());
        }
    }

    private List<String> expand(List<String> words) {
        return words.stream()
                .map(word -> VARIABLE.matcher(word)
                        .replaceAll(
                                name -> Matcher.quoteReplacement(requireNonNull(variables.get(name.group(1)), word))))
                .toList();
    }

    private void write(String name, String text) throws IOException {
        Path file = Files.writeString(commands.directory().resolve(name), text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    /** Sends to the first queue of broker a. The id is also the body. */
    private MessageId send(String topic, String id, int sysFlag, List<String> properties) {
        Map<String, String> all = new TreeMap<>(Map.of(MessageProperties.UNIQUE_KEY, id));
        properties.stream().map(pair -> pair.split("=", 2)).forEach(pair -> all.put(pair[0], pair[1]));
        SendMessage request = new SendMessage(
                SendMessage.Form.SHORT,
                "shop",
                topic,
                "TBW102",
                1,
                0,
                sysFlag,
                Clock.system().wallMillis(),
                0,
                MessageProperties.format(all),
                0,
                false,
                null,
                false,
                ByteBuffer.wrap(id.getBytes(UTF_8)));
        return MessageId.parse(
                SendMessage.Answer.from(client("a").call(request).ext()).msgId());
    }

    private Broker broker(String name) {
        return requireNonNull(brokers.get(name), name);
    }

    private BrokerClient client(String name) {
        return new BrokerClient(admin, new BrokerRef("lab", name, broker(name).address(), List.of()));
    }

    @Override
    public void close() {
        admin.close();
    }
}
