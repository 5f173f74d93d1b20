package io.pharos.app.messaging;

import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.LiteConsumer;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.error.BrokerException;
import io.pharos.client.error.PharosException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.refusal.KnownRemarks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos consume}. */
@Command(name = "consume", description = "Prints the messages of a topic, one per line.")
public final class ConsumeCommand extends MessagingCommand {
    private static final int MAX_POLL = 500;
    private static final int MAX_LAST = 10_000;
    private static final Duration INVISIBLE_TIME = Duration.ofSeconds(30);

    /** The response codes of a broker that is busy, or is not the master for now. */
    private static final Set<Integer> TEMPORARY =
            Set.of(ResponseCode.SYSTEM_BUSY, ResponseCode.SERVICE_NOT_AVAILABLE, ResponseCode.SLAVE_NOT_AVAILABLE);

    @Parameters(paramLabel = "TOPIC", description = "The topic to read.")
    private String topic = "";

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = "Joins this group and commits offsets. Default: reads without a group.")
    private @Nullable String group;

    @Option(
            names = "--from",
            paramLabel = "earliest|latest|TIME",
            converter = FromOption.Converter.class,
            description = "Where to start, unless the group has an offset. Default: earliest.")
    private FromOption from = FromOption.EARLIEST;

    @Option(
            names = "--tag",
            paramLabel = "TAGS",
            description = "Only these tags, such as 'paid || shipped'. A group skips the others for good.")
    private String tags = "*";

    @Option(
            names = "--sql",
            paramLabel = "FILTER",
            description =
                    "Only messages whose properties match, such as 'price > 10'. A group skips the others for good.")
    private @Nullable String sql;

    @Option(
            names = "--lite",
            paramLabel = "NAME",
            description = "Receives this lite topic in the group, and acknowledges it. Repeatable.")
    private List<String> lite = new ArrayList<>();

    @Option(names = "--count", paramLabel = "N", description = "Exits after N messages. Default: runs until Ctrl-C.")
    private long count = Long.MAX_VALUE;

    @Option(names = "--idle", paramLabel = "DURATION", description = "Exits when no message arrives for this long.")
    private @Nullable Duration idle;

    @Option(
            names = "--pop",
            negatable = true,
            description =
                    "Pops and acknowledges; --no-pop pulls and commits. Default: as the group's settings need it.")
    private @Nullable Boolean pop;

    @Option(names = "--last", paramLabel = "N", description = "Prints the newest N messages, and exits.")
    private @Nullable Integer last;

    @Option(names = "--raw", description = "Prints bodies unchanged, as for jq, and ends each text with a line break.")
    private boolean raw;

    /** Kafka's name for the default. */
    @Option(names = "--from-beginning", hidden = true)
    private boolean fromBeginning;

    private @Nullable BodyPrinter printer;

    @Override
    String topic() {
        return topic;
    }

    @Override
    int run(PharosClient client) throws InterruptedException {
        if (count < 1) {
            throw usage("--count must be 1 or more");
        }
        if (sql != null && !tags.equals("*")) {
            throw usage("--tag and --sql exclude each other; add TAGS = '...' to the filter");
        }
        if (pop != null && (group == null || !lite.isEmpty())) {
            throw usage("--pop and --no-pop need --group, and exclude --lite");
        }
        if (fromBeginning && !from.equals(FromOption.EARLIEST)) {
            throw usage("give either --from or --from-beginning");
        }
        if (raw && output().isJson()) {
            throw usage("--raw prints only bodies; leave it out, or the JSON output");
        }
        if (last != null) {
            return printNewest(client, last);
        }
        if (!lite.isEmpty()) {
            return receiveLite(client);
        }
        ConsumerBuilder builder = consumer(client, group);
        (sql == null ? builder.subscribe(topic, tags) : builder.subscribeWhere(topic, sql)).startFrom(from.position());
        return group == null ? pull(builder) : readInGroup(client, group, builder);
    }

    private int printNewest(PharosClient client, int wanted) {
        if (wanted < 1 || wanted > MAX_LAST) {
            throw usage("--last must be from 1 to " + MAX_LAST + "; for more, give --from with a time such as 15m");
        }
        if (Stream.of("--group", "--from", "--from-beginning", "--tag", "--sql", "--lite", "--count", "--idle")
                .anyMatch(commandLine().getParseResult()::hasMatchedOption)) {
            throw usage("--last takes no group, start, end or filter; to filter, use 'pharos message find --backward'");
        }
        PollConsumer consumer = consumer(client, null).manualCommit().startPolling();
        NewestMessages.read(consumer, client.queues(topic), wanted).forEach(printer()::print);
        return exitCode();
    }

    private int readInGroup(PharosClient client, String name, ConsumerBuilder builder) throws InterruptedException {
        // The request about the group may create it, which a misspelled topic must not.
        List<MessageQueue> queues = client.queues(topic);
        GroupOffsets offsets = new GroupOffsets(this::admin, name);
        GroupReading mode = queues.isEmpty() ? defaultMode() : chooseMode(client, name, queues, offsets);
        if (mode == GroupReading.PULL) {
            return pull(builder);
        }
        if (mode == GroupReading.PULL_ALL) {
            PollConsumer consumer = builder.unregistered().manualCommit().startPolling();
            BroadcastReader reader = new BroadcastReader(consumer, offsets, from);
            return poll(consumer, reader::poll, reader::commit);
        }
        // A pop cannot name a time, but it starts at the group's offsets.
        boolean startsAtTime = from.time() != null;
        PopConsumer consumer = builder.startFrom(startsAtTime ? StartPosition.EARLIEST : from.position())
                .startPopping();
        consumer.checkFilters();
        if (startsAtTime) {
            // This creates a missing group, which a commit does not.
            consumer.checkFetching();
            queues.forEach(queue -> offsets.initialize(queue, from));
        }
        return receive((max, wait) -> consumer.receive(max, INVISIBLE_TIME, wait), consumer::ack);
    }

    /** Without a master, only a pull can read. */
    private GroupReading chooseMode(PharosClient client, String name, List<MessageQueue> queues, GroupOffsets offsets) {
        try {
            return client.groupSettings(name, List.of(topic))
                    .map(settings -> new GroupReading.Choice(
                                    settings, queues, offsets, from, pop, idle != null, output()::notice)
                            .mode())
                    .orElseGet(this::defaultMode);
        } catch (UnavailableException noMaster) {
            if (pop == null) {
                output().notice("pulling, because the group's settings were not read: " + noMaster.getMessage());
            }
            return defaultMode();
        }
    }

    private GroupReading defaultMode() {
        return Boolean.TRUE.equals(pop) ? GroupReading.POP : GroupReading.PULL;
    }

    private int pull(ConsumerBuilder builder) {
        PollConsumer consumer = builder.manualCommit().startPolling();
        return poll(consumer, consumer::poll, consumer::commit);
    }

    private int poll(
            PollConsumer consumer, BiFunction<Duration, Integer, List<ReceivedMessage>> next, Runnable commit) {
        long remaining = count;
        boolean retrying = false;
        while (remaining > 0) {
            List<ReceivedMessage> messages =
                    next.apply(idle == null ? Duration.ofSeconds(1) : idle, (int) Math.min(remaining, MAX_POLL));
            messages.forEach(printer()::print);
            if (printer().isClosed()) {
                return group == null ? DONE : fail("standard output is closed; the last messages were not committed");
            }
            Map<MessageQueue, PharosException> failures = consumer.fetchFailures();
            Optional<PharosException> unread = failures.values().stream().findFirst();
            if (messages.isEmpty() && isDenied(consumer.assignment(), failures)) {
                return fail(String.valueOf(unread.orElseThrow().getMessage()));
            }
            if (messages.isEmpty() && idle != null) {
                if (unread.isPresent()) {
                    return fail("some queues were not read: " + unread.get().getMessage());
                }
                break;
            }
            // Ctrl-C may come at any time, so each printed batch is committed at once.
            Optional<PharosException> problem = tryCommit(commit).or(() -> unread);
            if (problem.isPresent() && !retrying) {
                output().notice("retrying: " + problem.get().getMessage());
            }
            retrying = problem.isPresent();
            remaining -= messages.size();
        }
        commit.run();
        return exitCode();
    }

    private int receiveLite(PharosClient client) throws InterruptedException {
        if (group == null || sql != null || !tags.equals("*") || !from.equals(FromOption.EARLIEST)) {
            throw usage(
                    "--lite needs --group, and excludes --tag, --sql and --from; 'pharos lite reset' moves the group");
        }
        LiteConsumer consumer = client.consumer(group).startLite(topic);
        lite.forEach(consumer::subscribe);
        return receive((max, wait) -> consumer.receive(max, INVISIBLE_TIME, wait), consumer::ack);
    }

    private int receive(BiFunction<Integer, Duration, List<PoppedMessage>> pop, Consumer<PoppedMessage> ack)
            throws InterruptedException {
        boolean retrying = false;
        for (long remaining = count; remaining > 0; ) {
            try {
                List<PoppedMessage> messages = pop.apply(
                        (int) Math.min(remaining, PopMessage.MAX_MESSAGES),
                        idle == null ? Duration.ofSeconds(1) : idle);
                messages.forEach(popped -> printer().print(popped.message()));
                if (printer().isClosed()) {
                    return fail("standard output is closed; the last messages were not acknowledged");
                }
                if (messages.isEmpty() && idle != null) {
                    break;
                }
                remaining -= messages.size();
                messages.forEach(ack);
                retrying = false;
            } catch (UnavailableException | BrokerException failure) {
                if (idle != null
                        || remaining == 0
                        || (failure instanceof BrokerException refusal && !TEMPORARY.contains(refusal.code()))) {
                    throw failure;
                }
                if (!retrying) {
                    output().notice("retrying: " + failure.getMessage());
                }
                retrying = true;
                TimeUnit.SECONDS.sleep(1);
            }
        }
        return exitCode();
    }

    /** Whether the brokers deny the reads of all queues, so that only an operator's change would end the wait. */
    private static boolean isDenied(List<MessageQueue> queues, Map<MessageQueue, PharosException> failures) {
        return !queues.isEmpty()
                && queues.stream()
                        .allMatch(queue -> failures.get(queue) instanceof BrokerException refusal
                                && refusal.code() == ResponseCode.NO_PERMISSION
                                && !KnownRemarks.isClosedForReads(refusal.getMessage()));
    }

    private static Optional<PharosException> tryCommit(Runnable commit) {
        try {
            commit.run();
            return Optional.empty();
        } catch (BrokerException | UnavailableException failure) {
            return Optional.of(failure);
        }
    }

    private BodyPrinter printer() {
        if (printer == null) {
            printer = new BodyPrinter(output(), commandLine().getOut(), environment(), raw);
        }
        return printer;
    }

    private int exitCode() {
        return printer().hasMetCorrupt() ? FAILED : DONE;
    }
}
