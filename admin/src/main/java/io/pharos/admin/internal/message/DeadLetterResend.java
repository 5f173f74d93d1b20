package io.pharos.admin.internal.message;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.Repair;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.ResumableChange;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.base.internal.TokenBucket;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.internal.group.DropDeadLetters;
import io.pharos.protocol.internal.group.MarkResentLetters;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Resends dead letters to their group's retry topic, so that no other group receives them again. A letter is marked after
 * its copy is stored, so after an interruption at most one batch of each broker is resent twice.
 */
public final class DeadLetterResend {
    /** As a rate: as fast as the brokers accept the copies. */
    public static final int UNLIMITED = 1_000_000_000;

    /** Lets the time of a send count toward the pause after it. */
    private static final Duration BURST = Duration.ofMillis(50);

    private final AdminClient client;
    private final String group;
    private final boolean allowsOtherGroups;

    /** {@code allowsOtherGroups} is whether the dead letters of a lite group are resent although other groups receive them too. */
    public DeadLetterResend(AdminClient client, String group, boolean allowsOtherGroups) {
        this.client = client;
        this.group = group;
        this.allowsOtherGroups = allowsOtherGroups;
    }

    /** Plans to resend the letters that are pending now, at most {@code perSecond} on all brokers together. */
    public Repair plan(LetterFilter given, int perSecond) {
        if (perSecond < 1 || perSecond > UNLIMITED) {
            throw AdminException.invalid("the rate must be from 1 to " + UNLIMITED + " letters per second");
        }
        Survey<List<LetterQueue>> planned = new DeadLetters(client).queues(group);
        LetterFilter filter = new TagChoice(client, group).resolve(given);
        return new Repair() {
            @Override
            public List<Effect> preview() {
                planned.ignoringNameServers().requireComplete();
                return planned.value().values().stream()
                        .flatMap(List::stream)
                        .flatMap(queue -> queue.summary(filter).stream())
                        .toList();
            }

            @Override
            public List<Outcome> apply() {
                TokenBucket rate = new TokenBucket(
                        perSecond,
                        BURST,
                        TokenBucket.UNLIMITED_DEBT,
                        client.clock().monotonicNanos());
                return ChangeExecutor.run(ChangePlan.of(
                        ChangePlan.Kind.ADDITIVE,
                        planned,
                        (broker, queues) -> Step.of(() ->
                                queues.stream()
                                                .mapToLong(queue -> resend(queue.refreshed(), filter, rate))
                                                .sum() + " resent")));
            }
        };
    }

    private long resend(LetterQueue queue, LetterFilter filter, TokenBucket rate) {
        if (queue.pending(filter).findFirst().isEmpty()) {
            return 0;
        }
        BrokerClient target = targetFor(queue.broker());
        String topic = topicFor(target);
        if (!filter.isAll()) {
            requireMarks(queue, queue.pending(filter).count());
        }
        boolean broadcasts = broadcasts(target);
        Set<String> resent = new HashSet<>();
        RetryTargets retries = new RetryTargets(queue.broker());
        return copyAll(queue, filter, (letter, done) -> {
            if (broadcasts && !resent.add(originOf(letter))) {
                done.run();
                return;
            }
            client.poller()
                    .pause(Duration.ofNanos(
                            Math.max(0, rate.charge(1, client.clock().monotonicNanos()))));
            send(retries, target, topic, letter, done);
        });
    }

    /** Each client of a broadcast makes its own letter of a message, and each copy reaches all of them. */
    private boolean broadcasts(BrokerClient broker) {
        return PopMode.of(broker.groups().get(group)).broadcast();
    }

    /** The same for all letters of one stored message. The members of a batch share their offset id. */
    private static String originOf(MessageRecord letter) {
        String origin = MessageProperties.get(letter.properties(), MessageProperties.ORIGIN_ID);
        return origin == null
                ? Long.toString(letter.physicalOffset())
                : origin + " " + MessageProperties.get(letter.properties(), MessageProperties.UNIQUE_KEY);
    }

    /** A copy that has become a dead letter replaces its original, so that the next run does not resend both. */
    private void send(RetryTargets retries, BrokerClient target, String topic, MessageRecord letter, Runnable done) {
        String origin = MessageProperties.get(letter.properties(), MessageProperties.RETRY_TOPIC);
        if (!topic.startsWith(Names.RETRY) && origin != null && !origin.equals(topic)) {
            throw AdminException.rejected("a dead letter is from topic " + origin + ", but group " + group
                    + " now reads only " + topic + "; restore its " + LiteGroup.BIND_TOPIC
                    + ", or select the other letters with --topic " + topic);
        }
        Resender.Copy copy =
                topic.startsWith(Names.RETRY) && origin != null && retries.needPopForm(target, group, origin)
                        ? retries.sendForPops(target, group, origin, letter, 0, 0)
                        : Resender.send(target, topic, letter, 0, 0);
        copy.verifyDurable();
        done.run();
        copy.verify();
    }

    private void requireMarks(LetterQueue queue, long count) {
        if (queue.resent().size() + count > DropDeadLetters.MAX_PER_QUEUE) {
            throw AdminException.rejected("at most " + DropDeadLetters.MAX_PER_QUEUE
                    + " letters of a queue can be resent ahead of the others; select fewer, or resend all");
        }
        if (queue.broker()
                        .call(
                                new MarkResentLetters(group, queue.id(), List.of()),
                                ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
                        .code()
                != ResponseCode.SUCCESS) {
            throw AdminException.rejected("broker " + queue.broker().name()
                    + " cannot resend a selection, because it runs Apache RocketMQ; resend all letters or single ones");
        }
    }

    /** {@code copy} gets each letter, and what it must run once the letter is no longer pending. */
    private long copyAll(LetterQueue queue, LetterFilter filter, BiConsumer<MessageRecord, Runnable> copy) {
        boolean byOffset = filter.isAll() && tryCreateResendGroup(queue);
        long copied = 0;
        for (QueueCursor cursor = queue.cursor(queue.pendingFrom()); cursor.hasNext(); ) {
            List<Long> done = new ArrayList<>();
            try {
                for (MessageRecord letter : cursor.next()) {
                    if (queue.isPending(letter) && filter.matches(letter)) {
                        copy.accept(letter, () -> done.add(letter.queueOffset()));
                    }
                }
            } catch (AdminException failure) {
                if (!done.isEmpty()) {
                    mark(queue, byOffset, done, done.getLast() + 1);
                }
                throw failure;
            }
            mark(queue, byOffset, done, cursor.offset());
            copied += done.size();
        }
        return copied;
    }

    /** The offset belongs to a group that all teams share, whereas marks need only the rights on the team's own. */
    private boolean tryCreateResendGroup(LetterQueue queue) {
        boolean marksSuffice = queue.range().countFrom(queue.pendingFrom()) <= DropDeadLetters.MAX_PER_QUEUE;
        if (marksSuffice && queue.broker().hidesGroups()) {
            return false;
        }
        try {
            queue.broker().putGroup(GroupConfig.of(ResourceNames.RESEND_GROUP));
            return true;
        } catch (AdminException refused) {
            if (!marksSuffice || !refused.isMissingRight()) {
                throw refused;
            }
            requireMarks(queue, 0);
            return false;
        }
    }

    /** Without a filter one offset says it all, which every broker can store. */
    private void mark(LetterQueue queue, boolean byOffset, List<Long> done, long next) {
        if (byOffset) {
            queue.broker().commit(ResourceNames.RESEND_GROUP, queue.topic(), queue.id(), next);
        } else if (!done.isEmpty()) {
            queue.broker().call(new MarkResentLetters(group, queue.id(), done));
        }
    }

    /** Moves the pending dead letters from a draining broker to another one, where they stay dead letters. */
    public void moveAll(BrokerClient draining) {
        BrokerClient target = targetFor(draining);
        for (LetterQueue queue : LetterQueue.read(draining, group)) {
            copyAll(queue, LetterFilter.ALL, (letter, done) -> {
                Resender.repeat(target, queue.topic(), 0, letter, Map.of()).verifyDurable();
                done.run();
            });
        }
    }

    /** Resends one dead letter, by unique key or offset id, even if it was resent before. */
    public Outcome one(String id) {
        return one(require(new DeadLetters(client).queues(group), id));
    }

    /**
     * The same for several, as an operator has pasted them. If one does not exist, none is resent. If all were pending when an
     * interrupted call began, its repeat resends only those that still are.
     */
    public List<Outcome> each(List<String> ids) {
        Survey<List<LetterQueue>> all = new DeadLetters(client).queues(group);
        List<String> wanted = ids.stream()
                .flatMap(text -> split(all, text).stream())
                .map(TypedIds::normalize)
                .distinct()
                .toList();
        if (wanted.isEmpty()) {
            throw AdminException.invalid("the id must not be empty");
        }
        List<Located> letters = wanted.stream().map(id -> require(all, id)).toList();
        ResumableChange resend = ResumableChange.of(
                all,
                NoteKeys.of(
                        CatalogKind.TOPIC,
                        Names.DEAD_LETTERS + group,
                        List.of("resend", wanted.stream().sorted().toList())));
        if (!letters.stream().allMatch(Located::isPending) && !resend.isUnfinished()) {
            return letters.stream().map(this::one).toList();
        }
        return resend.run(() -> letters.stream()
                .map(letter -> letter.isPending()
                        ? one(letter)
                        : new Outcome(letter.queue().broker().name(), true, "0 resent; it is no longer pending"))
                .toList());
    }

    private record Located(LetterQueue queue, MessageRecord letter, boolean isPending) {}

    /** An application may choose an id that has a separator in it, so a text is a list only if no letter has it as its id. */
    private List<String> split(Survey<List<LetterQueue>> all, String text) {
        List<String> parts = TypedIds.split(List.of(text.split(",", -1)));
        return !parts.equals(List.of(text)) && find(all, text).isPresent() ? List.of(text) : parts;
    }

    private Optional<Located> find(Survey<List<LetterQueue>> all, String id) {
        // A message that has failed again has several letters, of which the pending one is meant.
        for (boolean onlyPending : List.of(true, false)) {
            for (LetterQueue queue :
                    all.value().values().stream().flatMap(List::stream).toList()) {
                Optional<MessageRecord> found = (onlyPending
                                ? queue.pending(LetterFilter.ALL)
                                : queue.from(queue.range().min()))
                        .filter(letter -> TypedIds.of(letter).contains(TypedIds.normalize(id)))
                        .findFirst();
                if (found.isPresent()) {
                    return Optional.of(new Located(queue, found.get(), onlyPending));
                }
            }
        }
        return Optional.empty();
    }

    private Located require(Survey<List<LetterQueue>> all, String id) {
        return find(all, id).orElseThrow(() -> {
            all.requireComplete();
            return AdminException.notFound("dead letter", id, List.of(), "see 'pharos dlq list " + group + "'");
        });
    }

    private Outcome one(Located found) {
        LetterQueue queue = found.queue();
        MessageRecord letter = found.letter();
        BrokerClient target = targetFor(queue.broker());
        StringBuilder detail = new StringBuilder("1 resent");
        ChangeExecutor.require(ChangePlan.onServers(
                client,
                List.of(target.name()),
                name -> Step.of(() -> {
                    send(
                            new RetryTargets(queue.broker()),
                            target,
                            topicFor(target),
                            letter,
                            () -> detail.append(tryMark(queue, letter)));
                    return "resent";
                })));
        return new Outcome(queue.broker().name(), true, detail.toString());
    }

    /** A broker that cannot store the mark can still resend. Returns what the operator must then know. */
    private String tryMark(LetterQueue queue, MessageRecord letter) {
        try {
            if (queue.isPending(letter)) {
                Stream<MessageRecord> same = broadcasts(queue.broker())
                        ? queue.pending(LetterFilter.ALL)
                                .filter(other -> originOf(other).equals(originOf(letter)))
                        : Stream.of(letter);
                same.forEach(each ->
                        queue.broker().call(new MarkResentLetters(group, queue.id(), List.of(each.queueOffset()))));
            }
            return "";
        } catch (AdminException failure) {
            return "; it stays pending: "
                    + (failure.hasCode(ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
                            ? "the broker runs Apache RocketMQ"
                            : failure.getMessage());
        }
    }

    /** A lite group reads no retry topic, so its dead letters go back to their names in the parent. */
    private String topicFor(BrokerClient target) {
        LiteGroup lite = LiteGroup.of(target.groups().get(group));
        if (lite == null) {
            requireRetryReader(target);
            return Names.RETRY + group;
        }
        if (allowsOtherGroups) {
            return lite.topic();
        }
        Set<String> others = target.readersOf(lite.topic());
        others.remove(group);
        if (!others.isEmpty()) {
            throw AdminException.rejected("the dead letters of a lite group go back to topic " + lite.topic()
                    + ", so the groups " + String.join(", ", others) + " would receive them again; to accept that, run"
                    + " 'pharos dlq resend " + group + " --all-groups'");
        }
        return lite.topic();
    }

    /** Lite pull and other polling consumers read only the topics that their application names. */
    private void requireRetryReader(BrokerClient target) {
        String retries = Names.RETRY + group;
        boolean onlyPolls;
        try {
            onlyPolls = target.members(group)
                            .filter(members -> "CONSUME_ACTIVELY".equals(members.consumeType())
                                    && !members.subscriptions().containsKey(retries))
                            .isPresent()
                    && !target.hasPopConsumers(group);
        } catch (AdminException refused) {
            if (refused.isMissingRight()) {
                return;
            }
            throw refused;
        }
        if (onlyPolls) {
            throw AdminException.rejected("the consumers of group " + group + " poll, and do not read " + retries
                    + ", where resent letters arrive; subscribe them to that topic too, or read the letters with 'pharos dlq export "
                    + group + "'");
        }
    }

    /** The broker that holds the dead letters or, if it is being drained, another broker of the group. */
    private BrokerClient targetFor(BrokerClient holder) {
        if (!new TopicRoutes(client).isWriteStopped(holder)) {
            return holder;
        }
        return Survey.locate(
                        client,
                        new Scope(holder.ref().cluster(), List.of()),
                        "group",
                        group,
                        broker -> broker.groupsFor(group))
                .value()
                .keySet()
                .stream()
                .filter(other -> !new TopicRoutes(client).isWriteStopped(other))
                .findFirst()
                .orElseThrow(() -> AdminException.rejected(
                        "writes are stopped on every broker of group " + group + "; see 'pharos doctor'"));
    }
}
