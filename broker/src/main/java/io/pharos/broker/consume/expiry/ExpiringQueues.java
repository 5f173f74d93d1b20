package io.pharos.broker.consume.expiry;

import static java.util.Objects.requireNonNull;

import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.queue.QueueRead;
import io.pharos.broker.core.queue.QueueSource;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.broker.core.queue.WaitingQueues;
import io.pharos.broker.state.group.Groups;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.Found;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The queues without their expired messages, for the reads that deliver. Other reads, and those of topics without expiry, pass unchanged.
 * A read passes a message only after its dead letter is durable, so a crash can repeat a letter and loses none. Thread-safe.
 */
public final class ExpiringQueues extends WaitingQueues {
    private final ExpiringTopics topics;
    private final ExpiryClock clock;
    private final ExpiredMessages passed;
    private final Groups groups;
    private final BooleanSupplier isMaster;
    private final ExtensionPoint<ExpiredLetters> letters = new ExtensionPoint<>(ExpiredLetters.class);

    public ExpiringQueues(
            QueueSource stored,
            ExpiringTopics topics,
            ExpiryClock clock,
            ExpiredMessages passed,
            Groups groups,
            BooleanSupplier isMaster) {
        super(stored);
        this.topics = topics;
        this.clock = clock;
        this.passed = passed;
        this.groups = groups;
        this.isMaster = isMaster;
    }

    public ExtensionPoint<ExpiredLetters> lettersPoint() {
        return letters;
    }

    @Override
    public boolean mayExpire(String topic) {
        return topics.mayExpire(topic);
    }

    /** A lane follows its base group, unless it has the attribute itself. */
    boolean makesLetters(String group) {
        GroupConfig own = groups.find(group);
        if (own == null) {
            return false;
        }
        String base = own.attributes().get(LaneSettings.OF);
        GroupConfig deciding = base == null || own.attributes().containsKey(TimeToLive.DEAD_LETTER_ATTRIBUTE)
                ? own
                : groups.find(base);
        return deciding != null && "true".equals(deciding.attributes().get(TimeToLive.DEAD_LETTER_ATTRIBUTE));
    }

    @Override
    public @Nullable ReadResult readNow(QueueRead read) throws IOException {
        if (read.receiver() == null || !topics.mayExpire(read.topic())) {
            return stored.readNow(read);
        }
        ExpiredMessages.Reader reader = readerOf(read);
        ExpiryFilter filter = filterOf(read, reader, false);
        ReadResult result = stored.readNow(read.withFilter(filter));
        if (result != null && filter.awaitsLetter() && result.messages() == 0) {
            result.release();
            return null;
        }
        return result == null ? null : finish(read, reader, filter, result);
    }

    @Override
    public CompletableFuture<ReadResult> read(QueueRead read, Executor blocking) {
        if (read.receiver() == null || !topics.mayExpire(read.topic())) {
            return stored.read(read, blocking);
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return readAndStoreLetters(read);
                    } catch (IOException failure) {
                        throw new CompletionException(failure);
                    }
                },
                blocking);
    }

    private ReadResult readAndStoreLetters(QueueRead read) throws IOException {
        ExpiredMessages.Reader reader = readerOf(read);
        ExpiryFilter filter = filterOf(read, reader, isMaster.getAsBoolean());
        ReadResult result = stored.readBlocking(read.withFilter(filter));
        if (reader == null) {
            return finish(read, null, filter, result);
        }
        if (filter.awaitsLetter() && filter.end() == read.offset()) {
            result.release();
            throw new IOException(
                    "the next message has expired, and only the master can make it a dead letter of group "
                            + reader.group() + "; start the master");
        }
        try {
            storeLetters(reader.group(), filter.letters());
        } catch (RuntimeException failure) {
            result.release();
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            throw new IOException(
                    "an expired message did not become a dead letter (" + cause.getMessage()
                            + "); fix that, or set " + TimeToLive.DEAD_LETTER_ATTRIBUTE + "=false for group "
                            + reader.group(),
                    failure);
        }
        return finish(read, reader, filter, result);
    }

    private void storeLetters(String group, Collection<MessageRecord> records) {
        List<CompletableFuture<?>> pending = new ArrayList<>();
        for (MessageRecord record : records) {
            CompletableFuture<?> letter =
                    letters.all().get(0).store(group, record).toCompletableFuture();
            if (pending.isEmpty()) {
                // It may create the topic, and the others must not overtake it.
                letter.join();
            }
            pending.add(letter);
        }
        pending.forEach(CompletableFuture::join);
    }

    /** Null for a read that only looks. */
    private ExpiredMessages.@Nullable Reader readerOf(QueueRead read) {
        String group = requireNonNull(read.receiver()).group();
        return group == null
                ? null
                : new ExpiredMessages.Reader(group, read.topic(), read.queueId(), makesLetters(group));
    }

    private ExpiryFilter filterOf(QueueRead read, ExpiredMessages.@Nullable Reader reader, boolean mayMakeLetters) {
        return new ExpiryFilter(
                read,
                topics,
                clock,
                record -> reader != null && reader.makesLetters() && !passed.contains(reader, record.queueOffset()),
                mayMakeLetters);
    }

    private ReadResult finish(
            QueueRead read, ExpiredMessages.@Nullable Reader reader, ExpiryFilter filter, ReadResult result) {
        if (reader != null) {
            filter.expired().forEach((origin, distances) -> passed.add(reader, origin, read.offset(), distances));
        }
        boolean hasRead = result.status() == Found.Status.FOUND || result.status() == Found.Status.NO_MATCHED_MESSAGE;
        return !hasRead || result.next() <= filter.end()
                ? result
                : new ReadResult(
                        result.status(),
                        filter.end(),
                        result.min(),
                        result.max(),
                        result.buffers(),
                        result.messages(),
                        result.bytes(),
                        result.onRelease());
    }

    public ExpiryTraces traces() {
        return new ExpiryTraces(topics, clock, passed, this::makesLetters);
    }
}
