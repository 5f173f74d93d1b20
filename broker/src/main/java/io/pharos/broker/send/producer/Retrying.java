package io.pharos.broker.send.producer;

import io.pharos.broker.client.session.HostShares;
import io.pharos.broker.client.session.RetryGroups;
import io.pharos.broker.client.stats.SendObserver;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.message.StoreResponses;
import io.pharos.broker.core.statelog.Origin;
import io.pharos.broker.state.topic.Parking;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.MessageLookup;
import io.pharos.broker.storage.store.MessageLookup.Scope;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.backoff.RetryBackoff;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.mirror.ReadSavedTail;
import io.pharos.protocol.internal.pause.GroupPause;
import io.pharos.protocol.internal.retry.FailureCause;
import io.pharos.protocol.internal.retry.RetryDelays;
import io.pharos.protocol.internal.retry.RetryFields;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.Appended;
import io.pharos.store.MessageStore;
import io.pharos.store.StoreRefused;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Turns messages that a consumer failed to process into retries or dead letters. One rule applies both to send-backs
 * and to sends to a retry topic: a message that has used up its retries becomes a dead letter. While a group is paused,
 * a failure uses no retry, and a consumer that gives a message up must keep it. Thread-safe.
 */
public final class Retrying {
    private final MessageStore store;
    private final MessageLookup lookup;
    private final Topics topics;
    private final RetryGroups groups;
    private final Writability writability;
    private volatile SendSettings settings;
    private final SendObserver observer;
    private final HostShares newTopics;
    private final ExtensionPoint<RetryCounter> popRetries = new ExtensionPoint<>(RetryCounter.class);
    private final ExtensionPoint<RetryTimer> timer = new ExtensionPoint<>(RetryTimer.class);

    /**
     * A send-back, and what its header and its group add.
     *
     * @param host the consumer's host
     * @param creating creates the target topic if it does not exist
     */
    private record Failed(SendBack request, ExtFields header, RetryPolicy policy, String host, Executor creating) {
        boolean hasExactLimit() {
            return header.get(RetryFields.EXACT_LIMIT) != null;
        }
    }

    /**
     * Creates the service.
     *
     * @param newTopics the quota on topics that messages create
     */
    public Retrying(
            MessageStore store,
            Topics topics,
            RetryGroups groups,
            Writability writability,
            SendSettings settings,
            SendObserver observer,
            HostShares newTopics) {
        this.store = store;
        lookup = new MessageLookup(store);
        this.topics = topics;
        this.groups = groups;
        this.writability = writability;
        this.settings = settings;
        this.observer = observer;
        this.newTopics = newTopics;
    }

    /** The point at which pop adds its retries. */
    public ExtensionPoint<RetryCounter> retryCounter() {
        return popRetries;
    }

    /** The point at which timers take the retries of groups with a backoff. */
    public ExtensionPoint<RetryTimer> retryTimer() {
        return timer;
    }

    void configure(SendSettings next) {
        settings = next;
    }

    /** Whether a send to a retry topic needs a topic that does not exist. Creating it blocks on disk I/O. */
    boolean mustCreateFor(SendMessage request) {
        String group = groupOf(request);
        return topics.find(request.topic()) == null || topics.find(destination(request, group)) == null;
    }

    /** Where a message that was sent to a retry topic is stored. */
    private String destination(SendMessage request, String group) {
        return shouldRetry(request, group) ? request.topic() : Names.DEAD_LETTERS + group;
    }

    private static String groupOf(SendMessage request) {
        return request.topic().substring(Names.RETRY.length());
    }

    /** Whether a consumer's message is to be tried again. */
    private boolean shouldRetry(SendMessage request, String group) {
        RetryGroups.Retry retry = groups.of(group);
        Integer requested = request.maxReconsumeTimes();
        int max = requested == null ? retry.maxTimes() : requested;
        // Apache RocketMQ's clients send a delayed copy if a send-back has failed. One without a delay has an exact
        // limit.
        if (requested != null && isFromConsumer(request) && settings.waiting().isDelayed(request.properties())) {
            max = groups.policyOf(group).limitFor(requested);
        }
        // An orderly consumer sends a message only when it gives up. An operator's copy is meant to be delivered.
        boolean givenUp = retry.ordered() && isFromConsumer(request);
        return request.reconsumeTimes() <= max && retry.queues() > 0 && !givenUp;
    }

    /**
     * Whether a send is the retry or the dead letter that Pharos's client stores at the broker of the failed message. A read-only
     * broker accepts it like a send-back, because that message cannot be finished otherwise.
     */
    static boolean replacesSendBack(SendMessage request) {
        return request.topic().startsWith(Names.RETRY)
                && (groupOf(request).equals(request.producerGroup())
                        || GroupPause.REQUESTED_LETTERS.equals(request.producerGroup()));
    }

    /** Whether a consumer gives a message up by this send. A full disk accepts it like a send-back. */
    boolean isLetterOfConsumer(SendMessage request) {
        return request.topic().startsWith(Names.RETRY)
                && (isFromConsumer(request) || GroupPause.REQUESTED_LETTERS.equals(request.producerGroup()))
                && !shouldRetry(request, groupOf(request));
    }

    private static boolean isFromConsumer(SendMessage request) {
        return !Deduplication.TOOLS_GROUP.equals(request.producerGroup())
                && !GroupPause.REQUESTED_LETTERS.equals(request.producerGroup())
                && !ReadSavedTail.RESEND_GROUP.equals(request.producerGroup());
    }

    /** The clients then call their listener with the message again. */
    private static RequestFailed refusalInPause(String group) {
        return new RequestFailed(
                ResponseCode.ILLEGAL_OPERATION,
                "group[" + Quoted.bounded(group)
                        + "] is paused, so it gets no dead letters; retry the message, or resume the group");
    }

    /** Whether the message that is sent back is probably only on disk. */
    boolean mustWaitFor(SendBack request) {
        return !store.isInMemory(request.physicalOffset());
    }

    /**
     * Handles CONSUMER_SEND_MSG_BACK, even on a read-only broker, because no other broker has the message.
     *
     * @param header may have {@link RetryFields}
     * @param host the consumer's host
     * @param creating creates the target topic if it does not exist
     */
    CompletionStage<Reply> sendBack(SendBack request, ExtFields header, String host, Executor creating) {
        String group = request.group();
        return sendBack(new Failed(request, header, groups.policyOf(group), host, creating), groups.isPaused(group));
    }

    private CompletionStage<Reply> sendBack(Failed failed, boolean isPaused) {
        SendBack request = failed.request;
        RetryGroups.Retry retry = groups.of(request.group());
        // The message may have expired since its delivery, and must still get its retries.
        MessageRecord record =
                lookup.at(request.physicalOffset(), Scope.INCLUDING_EXPIRED).orElse(null);
        if (record == null) {
            return CompletableFuture.completedFuture(absent(request.physicalOffset()));
        }
        if (topics.isSystem(record.topic()) && topics.find(record.topic()) == null) {
            // A half message, a pending timer or broker state.
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    "the record at offset " + request.physicalOffset() + " was never delivered; send back the"
                            + " commit log offset of a consumed message");
        }
        Integer requested = request.maxReconsumeTimes();
        int max = requested == null
                ? retry.maxTimes()
                : failed.hasExactLimit() ? requested : failed.policy.limitFor(requested);
        // The broker's own lease of a dead letter is not a retry.
        int retries = record.reconsumeTimes()
                + Math.min(
                        popRetries.orElse(RetryCounter.NONE).retries(request.group(), record),
                        Math.max(0, retry.maxTimes()));
        boolean dead = request.delayLevel() < 0 || retry.queues() <= 0 || retries >= max;
        if (!isPaused) {
            return sendBack(failed, record, retries, dead);
        }
        if (request.delayLevel() < 0 || retry.queues() <= 0 || (dead && retry.ordered())) {
            throw refusalInPause(request.group());
        }
        return sendBack(failed, record, retries - 1, false);
    }

    /** A message of a deleted topic needs no retry. After an error, the consumer would send a copy to its retry topic. */
    private Reply absent(long physicalOffset) {
        if (store.recordAt(physicalOffset).filter(lookup::isDeleted).isEmpty()) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "look message by offset failed, " + physicalOffset
                            + ": no message begins there any more, or it was never one");
        }
        return new Reply(
                ResponseCode.SUCCESS, "no retry: the message's topic was deleted", ExtFields.EMPTY, Command.NO_BODY);
    }

    /** Copies a message to its group's dead letter topic, by the same path as a send-back. May wait for the disk. */
    public CompletionStage<Reply> deadLetter(String group, long physicalOffset, String host, Executor creating) {
        SendBack request = new SendBack(physicalOffset, group, -1, null, null, false, null);
        return sendBack(new Failed(request, ExtFields.EMPTY, RetryPolicy.DEFAULT, host, creating), false);
    }

    /** The same for a record that has not failed, with the cause. Does not block. */
    public CompletionStage<Reply> deadLetter(String group, MessageRecord record, String cause, Executor creating) {
        SendBack request = new SendBack(record.physicalOffset(), group, -1, null, null, false, null);
        Failed failed = new Failed(
                request,
                ExtFields.of(RetryFields.CAUSE, cause),
                RetryPolicy.DEFAULT,
                settings.host().address(),
                creating);
        return sendBack(failed, record, record.reconsumeTimes() - 1, true);
    }

    private CompletionStage<Reply> sendBack(Failed failed, MessageRecord record, int retries, boolean dead) {
        String group = failed.request.group();
        String name = (dead ? Names.DEAD_LETTERS : Names.RETRY) + group;
        TopicConfig topic = topics.find(name);
        Function<TopicConfig, CompletionStage<Reply>> storeIn = target -> {
            writability.checkTopic(target);
            try {
                return dead
                        ? storeLetter(failed, record, target, retries)
                        : storeRetry(failed, record, target, retries);
            } catch (StoreRefused refused) {
                throw StoreResponses.of(refused);
            }
        };
        if (topic != null) {
            return storeIn.apply(topic);
        }
        if (!dead) {
            StoreResponses.checkWritable(store);
        }
        int queues = dead ? 1 : groups.of(group).queues();
        return CompletableFuture.supplyAsync(() -> findOrCreate(name, queues, failed.host), failed.creating)
                .thenCompose(storeIn);
    }

    private CompletionStage<Reply> storeLetter(Failed failed, MessageRecord record, TopicConfig target, int retries) {
        Map<String, String> properties = retryProperties(record);
        if (record.topic().startsWith(Names.DEAD_LETTERS) && !record.topic().equals(target.name())) {
            // A resend returns this letter to the topic that its group reads.
            properties.put(MessageProperties.RETRY_TOPIC, record.topic());
        }
        TimeToLive.clear(properties);
        properties.put(MessageProperties.DELAY, "0");
        String cause = failed.header.get(RetryFields.CAUSE);
        if (cause != null) {
            properties.put(FailureCause.PROPERTY, FailureCause.of(cause));
        }
        Message letter = RetryProperties.trimmed(retryCopy(record, target, properties, retries), true);
        return respond(failed, record, store.appendCopy(letter, true), null);
    }

    /** The group's backoff applies unless the consumer has chosen a delay level. Without a timer, the next longer level serves. */
    private CompletionStage<Reply> storeRetry(Failed failed, MessageRecord record, TopicConfig target, int retries) {
        // A full disk refuses a retry, which would wait for space, so that the client repeats it instead.
        StoreResponses.checkWritable(store);
        Map<String, String> properties = retryProperties(record);
        TimeToLive.carryOver(record, properties);
        DelayLevels levels = store.settings().delays();
        int level = failed.request.delayLevel() > 0 ? failed.request.delayLevel() : RetryDelays.FIRST_LEVEL + retries;
        RetryBackoff backoff = failed.request.delayLevel() > 0 ? null : failed.policy.backoff();
        if (backoff != null) {
            Duration delay = backoff.after(retries);
            Message timed = retryCopy(record, target, RetryDelays.timed(properties, delay), retries);
            CompletableFuture<Appended> stored = RetryProperties.hasRoomForTimer(timed)
                    ? timer.orElse(RetryTimer.NONE).trySchedule(timed, delay)
                    : null;
            if (stored != null) {
                return respond(failed, record, stored, delay);
            }
            level = RetryDelays.levelOf(levels, delay);
        }
        properties.put(MessageProperties.DELAY, Integer.toString(level));
        Message copy = RetryProperties.trimmed(
                settings.waiting().enter(retryCopy(record, target, properties, retries)), false);
        return RetryProperties.fits(copy)
                ? respond(failed, record, store.append(copy, true), RetryDelays.ofLevel(levels, level))
                : sendBack(failed, record, retries, true);
    }

    /**
     * Finds or creates a group's retry or dead letter topic. A quota applies, because a consumer can invent groups.
     */
    public TopicConfig findOrCreate(String name, int queues, String host) {
        TopicConfig known = topics.find(name);
        if (known != null) {
            return known;
        }
        return newTopics.create(host, () -> topics.createForRetry(name, queues));
    }

    /**
     * The consumer moves past the message once it gets the response, so the copy must be as durable as a new message.
     *
     * @param delay null for a dead letter
     */
    private CompletionStage<Reply> respond(
            Failed failed, MessageRecord record, CompletableFuture<Appended> append, @Nullable Duration delay) {
        return append.handle((appended, failure) -> {
            Appended stored = StoreResponses.outcome(appended, failure);
            if (!stored.replicated()) {
                throw new RequestFailed(
                        StoreResponses.codeOf(stored),
                        "the slaves did not acknowledge the message; send it back again, which may deliver it twice");
            }
            if (!stored.durable()) {
                throw new RequestFailed(
                        ResponseCode.FLUSH_DISK_TIMEOUT,
                        "the message was not flushed in time; send it back again, which may deliver it twice");
            }
            observer.sentBack(
                    failed.request.group(), originalTopic(record.topic(), record.properties()), delay == null);
            return delay == null || !failed.hasExactLimit()
                    ? Reply.OK
                    : Reply.ok(ExtFields.of(RetryFields.DELAY, Long.toString(delay.toMillis())));
        });
    }

    private Map<String, String> retryProperties(MessageRecord record) {
        // Apache RocketMQ accepts NUL characters, which the store rejects.
        Map<String, String> properties =
                MessageProperties.parse(record.properties().replace("\0", ""));
        if (!StoredProperties.holdsCopies(record.topic()) && !Parking.holdsWaitingMessages(record.topic())) {
            // Apache RocketMQ and earlier builds stored these when a producer forwarded a retry.
            properties.remove(MessageProperties.RETRY_TOPIC);
            properties.remove(MessageProperties.ORIGIN_ID);
        }
        properties.putIfAbsent(MessageProperties.RETRY_TOPIC, record.topic());
        properties.putIfAbsent(MessageProperties.ORIGIN_ID, MessageId.text(settings.host(), record.physicalOffset()));
        properties.put(MessageProperties.WAIT, "false");
        return properties;
    }

    private static Message retryCopy(
            MessageRecord record, TopicConfig topic, Map<String, String> properties, int retries) {
        return new Message(
                topic.name(),
                ThreadLocalRandom.current().nextInt(Math.max(1, topic.writeQueues())),
                record.flag(),
                record.sysFlag(),
                record.bornMillis(),
                record.bornHost(),
                retries + 1,
                Origin.SEND_BACK.mark(0),
                MessageProperties.format(properties),
                record.body());
    }

    /** Routes a message that a consumer sent to its retry topic itself, to the dead letter topic if necessary. */
    Message route(Message message, SendMessage request) {
        String name = destination(request, groupOf(request));
        boolean isPaused = isFromConsumer(request) && groups.isPaused(groupOf(request));
        if (name.equals(request.topic())) {
            return isPaused ? uncounted(message) : message;
        }
        if (isPaused) {
            throw refusalInPause(groupOf(request));
        }
        if (!isLetterOfConsumer(request)) {
            StoreResponses.checkWritable(store);
        }
        TopicConfig topic = findOrCreate(name, 1, message.bornHost().address());
        writability.checkTopic(topic);
        return new Message(
                topic.name(),
                0,
                message.flag(),
                message.sysFlag(),
                message.bornMillis(),
                message.bornHost(),
                message.reconsumeTimes(),
                0,
                undelayed(message.properties()),
                message.body());
    }

    private static Message uncounted(Message retry) {
        return new Message(
                retry.topic(),
                retry.queueId(),
                retry.flag(),
                retry.sysFlag(),
                retry.bornMillis(),
                retry.bornHost(),
                Math.max(0, retry.reconsumeTimes() - 1),
                retry.preparedOffset(),
                retry.properties(),
                retry.body());
    }

    /** Notifies the observer that such a message was stored in a topic. */
    void stored(SendMessage request, String topic) {
        if (!isFromConsumer(request) && !topic.startsWith(Names.DEAD_LETTERS)) {
            // An operator's resend is not a failure of the group.
            return;
        }
        observer.sentBack(
                groupOf(request),
                originalTopic(request.topic(), request.properties()),
                topic.startsWith(Names.DEAD_LETTERS));
    }

    /** The topic that a retried message was first sent to. */
    private String originalTopic(String topic, String properties) {
        String original = MessageProperties.get(properties, MessageProperties.RETRY_TOPIC);
        return original != null && topics.find(original) != null ? original : topic;
    }

    private static String undelayed(String properties) {
        Map<String, String> pairs = MessageProperties.parse(properties);
        pairs.put(MessageProperties.DELAY, "-1");
        // A message that has waited for its timer keeps the properties, which no longer delay it.
        if (!pairs.containsKey(MessageProperties.TIMER_DUE)) {
            MessageProperties.TIMERS.forEach(pairs::remove);
        }
        return MessageProperties.format(pairs);
    }
}
