package io.pharos.interop.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Apache RocketMQ's {@code mqadmin}, many sub-commands in one process. One caller at a time. */
public final class MqAdmin implements AutoCloseable {
    private static final int SECONDS = 30;
    private static final int ATTEMPTS = 5;

    private static @Nullable MqAdmin shared;

    private final AgentProcess agent;
    private final Runnable ending;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    MqAdmin(AgentProcess agent, Runnable ending) {
        this.agent = agent;
        this.ending = ending;
    }

    /**
     * One process for all test classes of this JVM, which ends with it. Use it to create topics and groups and to read figures.
     * Some other sub-commands keep their connection to the first name server, and need {@link Lab#mqAdmin()}.
     */
    public static synchronized MqAdmin shared() {
        if (shared == null || !shared.agent.child().isAlive()) {
            shared = IdleTools.borrow(Release.V5_5_0);
        }
        return shared;
    }

    /**
     * How a sub-command ended.
     *
     * @param ended {@code done}, or {@code running} if it had not finished and was interrupted
     * @param out what it printed
     * @param err what it printed to standard error
     */
    public record Outcome(String ended, String out, String err) {
        private boolean hasTimedOut() {
            return err.contains("RemotingTimeoutException");
        }
    }

    /** The sub-commands that a test compares: the lines of {@code mqadmin.txt} beside it, without its comments. */
    public static Stream<String> table(Class<?> test) {
        try (InputStream in = test.getResourceAsStream("mqadmin.txt")) {
            if (in == null) {
                throw new IllegalStateException("no mqadmin.txt beside " + test);
            }
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a sub-command against the name servers and waits for it. */
    public Outcome run(String nameServers, String... words) {
        return run(SECONDS, nameServers, words);
    }

    /**
     * Like {@link #run(String, String...)}, for a sub-command that does not end by itself. It is run again if one of
     * its requests times out, which happens after five seconds.
     */
    public Outcome run(int seconds, String nameServers, String... words) {
        List<String> order = new ArrayList<>();
        order.add(Integer.toString(seconds));
        order.addAll(List.of(words));
        order.addAll(List.of("-n", nameServers));
        Outcome outcome = carryOut(seconds, order);
        for (int i = 1; i < ATTEMPTS && outcome.hasTimedOut(); i++) {
            outcome = carryOut(seconds, order);
        }
        return outcome;
    }

    private Outcome carryOut(int seconds, List<String> order) {
        List<String> response = agent.order(seconds + SECONDS, order);
        return new Outcome(response.get(0), response.get(1), response.get(2));
    }

    /** Runs a sub-command and requires that it prints a success message. */
    public void mustSucceed(String nameServers, String... words) {
        Outcome outcome = run(nameServers, words);
        if (!outcome.out().contains("success") || outcome.err().contains("Exception")) {
            throw new IllegalStateException(String.join(" ", words) + " failed: " + outcome);
        }
    }

    /**
     * Creates a topic at all brokers of the cluster.
     *
     * @return its name
     */
    public String topic(String nameServers, String name, int queues) {
        String count = Integer.toString(queues);
        mustSucceed(nameServers, "updateTopic", "-c", "lab", "-t", name, "-r", count, "-w", count);
        return name;
    }

    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            ending.run();
        }
    }
}
