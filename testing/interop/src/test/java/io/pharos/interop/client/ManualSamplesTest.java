package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.junit.PharosExtension;
import io.pharos.suite.internal.Tags;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Compiles every Java fragment of the manual, and runs those in which a mistake could lose a message. */
@Tag(Tags.INTEGRATION)
class ManualSamplesTest {
    private static final Pattern SAMPLE = Pattern.compile("(?ms)^ *```java\n(.*?)^ *```");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** {@link SpringGuideTest}, {@code ApiGuideTest} and {@code GrpcStandaloneTest} build and run the complete programs of these pages. */
    private static final Set<String> PAGES_WITH_PROGRAMS = Set.of("spring-boot.md", "api.md", "grpc-languages.md");

    private static final String IMPORTS = """
            import static org.junit.jupiter.api.Assertions.*;
            import io.pharos.client.*;
            import io.pharos.client.consumer.*;
            import io.pharos.client.message.*;
            import io.pharos.client.producer.*;
            import io.pharos.client.producer.TransactionChecker.Outcome;
            import io.pharos.junit.*;
            import java.time.*;
            import java.util.*;
            import java.util.concurrent.*;
            import org.apache.rocketmq.client.producer.DefaultMQProducer;
            import org.junit.jupiter.api.Test;
            import org.junit.jupiter.api.extension.RegisterExtension;
            import org.springframework.test.context.*;
            """;

    @RegisterExtension
    static final PharosExtension PHAROS = new PharosExtension().withSetting("transactionCheckMax", "10000");

    private static final List<String> SAMPLES = new ArrayList<>();
    private static URLClassLoader classes;

    /** Each test has its own topics and groups with the manual's names. */
    private final String namespace = "n" + Long.toHexString(System.identityHashCode(this));

    private final PharosClient client = PharosClient.builder(PHAROS.nameServer())
            .namespace(namespace)
            .requestTimeout(TIMEOUT)
            .connect();
    private final List<String> done = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void compileAllSamples(@TempDir Path directory) throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-encoding", "UTF-8", "-cp", System.getProperty("java.class.path")));
        for (Path page : pages()) {
            for (MatchResult found :
                    SAMPLE.matcher(Files.readString(page)).results().toList()) {
                String code = found.group(1);
                if (code.startsWith("package ") || code.startsWith("import ")) {
                    assertThat(PAGES_WITH_PROGRAMS).contains(page.getFileName().toString());
                    continue;
                }
                String name = "Sample" + SAMPLES.size();
                String members = code.startsWith("@") ? code : "public void run() throws Exception {\n" + code + "}";
                String source = "%spublic class %s extends %s {\n%s}"
                        .formatted(IMPORTS, name, ManualSample.class.getName(), members);
                arguments.add(Files.writeString(directory.resolve(name + ".java"), source)
                        .toString());
                SAMPLES.add(code);
            }
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int exitCode = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new));
        assertThat(exitCode).as("%s", errors.toString(StandardCharsets.UTF_8)).isZero();
        classes = new URLClassLoader(new URL[] {directory.toUri().toURL()}, ManualSample.class.getClassLoader());
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> docs = Files.walk(Path.of("../../docs"))) {
            return Stream.concat(Stream.of(Path.of("../../README.md"), Path.of("../../README.zh-CN.md")), docs)
                    .filter(path -> path.toString().endsWith(".md"))
                    .toList();
        }
    }

    @AfterAll
    static void closeClasses() throws IOException {
        classes.close();
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    /** A new instance of the one sample that has this text. */
    private ManualSample sample(String text) throws ReflectiveOperationException {
        List<String> matches =
                SAMPLES.stream().filter(code -> code.contains(text)).toList();
        assertThat(matches).hasSize(1);
        ManualSample sample = classes.loadClass("Sample" + SAMPLES.indexOf(matches.get(0)))
                .asSubclass(ManualSample.class)
                .getConstructor()
                .newInstance();
        sample.client = client;
        sample.producer = client.producer().sendTimeout(TIMEOUT).start();
        return sample;
    }

    /** The first call fails, and the later ones are recorded. */
    private ManualSample failingOnce(String text) throws ReflectiveOperationException {
        ManualSample sample = sample(text);
        AtomicBoolean failed = new AtomicBoolean();
        sample.work = body -> {
            if (!failed.getAndSet(true)) {
                throw new IllegalStateException("the first call fails");
            }
            done.add(body);
            sample.running = false;
        };
        return sample;
    }

    private void createTopic(String name, Map<String, String> attributes) {
        PHAROS.withTopic(namespace + "%" + name, 1, attributes);
    }

    private static void advanceUntil(Callable<Boolean> condition) {
        await().until(() -> {
            PHAROS.advance(Duration.ofMinutes(1));
            return condition.call();
        });
    }

    /** One instance's view of a shared table. It notes the ids that its checker has looked for. */
    private record Database(Set<String> rows, List<String> lookups, Consumer<String> inserting)
            implements ManualSample.Orders {
        @Override
        public boolean exists(String id) {
            lookups.add(id);
            return rows.contains(id);
        }

        @Override
        public void insert(String id, String order) {
            inserting.accept(id);
        }
    }

    @Test
    void transactionsThatAreSlowOrInDoubtAreDeliveredAlthoughAnotherInstanceIsChecked() throws Exception {
        createTopic("Orders", Map.of());
        Set<String> rows = ConcurrentHashMap.newKeySet();
        List<String> otherLookups = new CopyOnWriteArrayList<>();
        ManualSample inDoubt = sample("transactionChecker");
        inDoubt.orders = new Database(rows, otherLookups, id -> {
            rows.add(id);
            throw new IllegalStateException("the connection is lost after the commit");
        });
        ManualSample slow = sample("transactionChecker");
        slow.orders = new Database(rows, new CopyOnWriteArrayList<>(), id -> {
            // A second check shows that the first has not ended the transaction.
            advanceUntil(() -> otherLookups.stream().filter(id::equals).count() >= 2);
            rows.add(id);
        });

        assertThatThrownBy(inDoubt::run).hasMessageContaining("the connection is lost");
        slow.run();

        client.consumer("reader").subscribe("Orders").listen(message -> done.add(message.messageId()));
        advanceUntil(() -> done.size() >= 2);
        assertThat(done).containsExactlyInAnyOrderElementsOf(rows);
    }

    @Test
    void listenerRetriesAFailedMessage() throws Exception {
        createTopic("Orders", Map.of());
        ManualSample sample = failingOnce("bill(");
        sample.producer.send(Message.of("Orders", "lamp").withTag("refunded"));

        sample.run();

        advanceUntil(() -> done.contains("lamp"));
    }

    @Test
    void pollingLoopCommitsNothingThatItHasNotWritten() throws Exception {
        createTopic("Orders", Map.of());
        ManualSample sample = failingOnce("manualCommit");
        sample.producer.send(Message.of("Orders", "lamp"));
        sample.producer.send(Message.of("Orders", "desk"));

        assertThatThrownBy(sample::run).hasMessage("the first call fails");
        sample.producer.send(Message.of("Orders", "chair"));
        sample.run();

        assertThat(done).startsWith("lamp");
    }

    @Test
    void popLoopAcknowledgesNothingThatItHasNotProcessed() throws Exception {
        createTopic("Jobs", Map.of());
        ManualSample sample = failingOnce("process(job.message())");
        sample.producer.send(Message.of("Jobs", "lamp"));

        assertThatThrownBy(sample::run).hasMessage("the first call fails");
        PHAROS.advance(Duration.ofMinutes(2));
        sample.run();

        assertThat(done).containsExactly("lamp");
    }

    @Test
    void liteLoopKeepsTheOrderOfANameAfterAFailure() throws Exception {
        createTopic("chats", Map.of("message.type", "LITE"));
        PHAROS.withGroup(namespace + "%gateways", 16, Map.of("lite.bind.topic", namespace + "%chats"));
        ManualSample sample = failingOnce("startLite");
        sample.producer.send(Message.of("chats", "first").withLiteTopic("alice"));

        sample.run();
        assertThat(done).isEmpty();
        PHAROS.advance(Duration.ofMinutes(2));
        sample.run();

        assertThat(done).startsWith("first", "hello");
    }
}
