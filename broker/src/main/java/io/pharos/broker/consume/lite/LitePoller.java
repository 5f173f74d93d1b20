package io.pharos.broker.consume.lite;

import io.pharos.broker.consume.pop.Attempts;
import io.pharos.broker.consume.pop.Attempts.Verdict;
import io.pharos.broker.consume.pop.Holder;
import io.pharos.broker.core.queue.ReadPacer;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.frame.RequestFailed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the pops of one group in one parent. It keeps the names that may have something to deliver in an {@link LiteInbox}
 * for each client, so a pop never scans idle names. Runs on the loop.
 */
final class LitePoller {
    private static final long IDLE_NANOS = Duration.ofMinutes(1).toNanos();

    /** A name that cannot be read must not fail or delay every pop of its clients. */
    private static final long READ_RETRY_NANOS = Duration.ofSeconds(5).toNanos();

    /** Until a name is tried again whose messages are cold while the group has used up its rate for those. */
    private static final long COLD_RETRY_NANOS = Duration.ofMillis(250).toNanos();

    /** Until a name is tried again that waits for its earlier messages at another broker group. */
    private static final long MOVED_RETRY_NANOS = Duration.ofMillis(100).toNanos();

    /** Bounds how long the state is locked. */
    private static final int NAMES_PER_TURN = 4_096;

    /** A front end cannot cancel a request that only waits, so a client's oldest ones end early. */
    private static final int MAX_AWAITING = 64;

    /** In place of a number of messages: this push consumer must not get the name now, but another one may. */
    private static final int WITHHELD = -1;

    private static final int MAX_WITHHELD = 256;

    private final LiteContext context;
    private final String group;
    private final String topic;
    private final boolean wildcard;
    private final Map<String, LiteInbox> inboxes = new HashMap<>();

    /** The inboxes that have both polls and names. */
    private final Set<LiteInbox> due = new LinkedHashSet<>();

    /** Names that a pop is reading or leasing. */
    private final Set<Integer> busy = new HashSet<>();

    /** When to try a name again whose delivery has failed, in monotonic time. */
    private final Map<Integer, Long> stalled = new HashMap<>();

    private long nextVisibleAt;
    private boolean scheduled;
    private boolean closed;
    private boolean sawPause;

    LitePoller(LiteContext context, String group, String topic, boolean wildcard) {
        this.context = context;
        this.group = group;
        this.topic = topic;
        this.wildcard = wildcard;
    }

    boolean isWildcard() {
        return wildcard;
    }

    boolean isIdle() {
        return inboxes.isEmpty() && busy.isEmpty();
    }

    void add(LitePoll poll) {
        LiteInbox inbox = inboxOf(poll.request().clientId());
        if (poll.request().awaitOnly() && inbox.waiting.size() >= MAX_AWAITING) {
            inbox.waiting.stream()
                    .filter(other -> other.request().awaitOnly()
                            && other.request().clientId().equals(poll.request().clientId()))
                    .findFirst()
                    .filter(inbox.waiting::remove)
                    .ifPresent(oldest -> oldest.result().complete(LitePopped.NOTHING));
        }
        if (poll.request().awaitOnly() || isPaused() || !repeat(poll, inbox)) {
            inbox.waiting.add(poll);
            serve(inbox);
        }
    }

    private LiteInbox inboxOf(String client) {
        LiteInbox inbox = inboxes.computeIfAbsent(wildcard ? "" : client, same -> {
            LiteInbox created = new LiteInbox(wildcard);
            synchronized (context.state()) {
                Parent parent = context.state().view(topic);
                (wildcard
                                ? IntStream.range(0, parent.names.idLimit())
                                : parent.view(group).subscribers.namesOf(client).stream()
                                        .mapToInt(parent.names::find))
                        .filter(parent.names::has)
                        .forEach(created::add);
            }
            return created;
        });
        inbox.usedNanos = context.clock().monotonicNanos();
        return inbox;
    }

    /** Delivers again what an earlier pop with the same attempt id has leased. Returns whether there is any. */
    private boolean repeat(LitePoll poll, LiteInbox inbox) {
        long attempt = poll.attempt();
        boolean mayRepeat = attempt != 0 && (wildcard || inbox.lastAttempt == 0 || inbox.lastAttempt == attempt);
        inbox.lastAttempt = attempt;
        if (!mayRepeat) {
            return false;
        }
        inbox.waiting.stream()
                .filter(other -> !other.request().awaitOnly() && other.attempt() == attempt)
                .forEach(abandoned -> abandoned.result().complete(LitePopped.NOTHING));
        List<Offer> offers = new ArrayList<>();
        synchronized (context.state()) {
            Parent parent = context.state().view(topic);
            int room = poll.request().maxMessages();
            for (Map.Entry<Integer, LiteLease> lease :
                    parent.view(group).leases().entrySet()) {
                int id = lease.getKey();
                if (room > 0
                        && lease.getValue().attempt() == attempt
                        && !busy.contains(id)
                        && isSubscribed(parent, poll, id)) {
                    room -= offer(
                            parent,
                            poll,
                            id,
                            Math.min(room, lease.getValue().slots().size()),
                            offers);
                }
            }
        }
        if (!offers.isEmpty()) {
            // The group's quota has counted these messages already.
            deliver(poll, offers, new LiteAllowance(null));
        }
        return !offers.isEmpty();
    }

    /** A name may have something to deliver. The caller holds the state's lock, and calls {@link #serveDue} later. */
    void changed(Parent parent, int id) {
        GroupCursors cursors = parent.view(group);
        if (!isAvailable(parent, cursors, id)) {
            return;
        }
        List<String> clients = wildcard ? List.of("") : cursors.subscribers.clientsOf(parent.names.name(id));
        int first = clients.size() < 2 ? 0 : ThreadLocalRandom.current().nextInt(clients.size());
        for (int i = 0; i < clients.size(); i++) {
            LiteInbox inbox = inboxes.get(clients.get((first + i) % clients.size()));
            if (inbox != null) {
                inbox.add(id);
                if (!inbox.waiting.isEmpty()) {
                    due.add(inbox);
                }
            }
        }
    }

    /** A name that is not available now is passed to {@link #changed} when it becomes so. */
    private boolean isAvailable(Parent parent, GroupCursors cursors, int id) {
        if (!parent.names.has(id) || busy.contains(id) || stalled.containsKey(id)) {
            return false;
        }
        LiteLease lease = cursors.lease(id);
        if (lease == null) {
            return cursors.cursor(id) < parent.names.end(id);
        }
        boolean held = lease.visibleAt() > context.clock().wallMillis();
        nextVisibleAt = held ? Math.min(nextVisibleAt, lease.visibleAt()) : nextVisibleAt;
        return !held;
    }

    private boolean isSubscribed(Parent parent, LitePoll poll, int id) {
        return wildcard
                || parent.view(group)
                        .subscribers
                        .namesOf(poll.request().clientId())
                        .contains(parent.names.name(id));
    }

    void serveDue() {
        List<LiteInbox> now = List.copyOf(due);
        due.clear();
        now.forEach(this::serve);
    }

    private void serve(LiteInbox inbox) {
        while (!inbox.isEmpty() && !inbox.waiting.isEmpty() && !isPaused()) {
            LitePoll poll = inbox.waiting.remove();
            if (!poll.isWanted()) {
                poll.result().complete(LitePopped.NOTHING);
                continue;
            }
            LiteAllowance allowance = new LiteAllowance(pacerOf(inbox));
            if (!tryServe(poll, inbox, allowance)) {
                inbox.waiting.addFirst(poll);
                if (allowance.isRefused()) {
                    break;
                }
                if (!inbox.isEmpty()) {
                    serveLater(inbox);
                    return;
                }
            }
        }
        LitePoll newest = inbox.waiting.peekLast();
        if (newest != null && newest.isOverdue(context.clock().monotonicNanos())) {
            inbox.waiting.removeLast().result().complete(LitePopped.NOTHING);
        }
    }

    private boolean isPaused() {
        boolean isPaused = context.polls().isPaused(group);
        sawPause |= isPaused;
        return isPaused;
    }

    private @Nullable ReadPacer pacerOf(LiteInbox inbox) {
        if (inbox.pacer == null) {
            inbox.pacer = context.polls().limits().pacer(group, inbox, () -> {
                try {
                    context.loop().execute(() -> serve(inbox));
                } catch (RejectedExecutionException stopping) {
                    // The broker has ended all polls.
                }
            });
        }
        return inbox.pacer;
    }

    private void serveLater(LiteInbox inbox) {
        due.add(inbox);
        if (!scheduled) {
            scheduled = true;
            context.loop().execute(() -> {
                scheduled = false;
                serveDue();
            });
        }
    }

    /** Returns false if the poll must wait. */
    private boolean tryServe(LitePoll poll, LiteInbox inbox, LiteAllowance allowance) {
        List<Offer> offers = new ArrayList<>();
        try {
            LiteGroup unused = context.rules().consumer(group, topic);
            if (collect(poll, inbox, offers, allowance)) {
                poll.result().complete(LitePopped.AVAILABLE);
            }
        } catch (RequestFailed refusal) {
            poll.result().completeExceptionally(refusal);
        }
        if (!offers.isEmpty()) {
            deliver(poll, offers, allowance);
        } else {
            allowance.settle(0);
        }
        return !offers.isEmpty() || poll.result().isDone();
    }

    /** Takes offers from an inbox. For a poll that only waits, returns whether there would be any. */
    private boolean collect(LitePoll poll, LiteInbox inbox, List<Offer> offers, LiteAllowance allowance) {
        synchronized (context.state()) {
            Parent parent = context.state().view(topic);
            GroupCursors cursors = parent.view(group);
            List<Integer> withheld = new ArrayList<>();
            boolean mayGrow = context.memory().hasRoomFor(1);
            int room = poll.request().maxMessages();
            for (int turn = 0;
                    turn < NAMES_PER_TURN && withheld.size() < MAX_WITHHELD && room > 0 && !inbox.isEmpty();
                    turn++) {
                int id = inbox.remove();
                if (!isAvailable(parent, cursors, id) || !isSubscribed(parent, poll, id)) {
                    continue;
                }
                room = Math.min(room, allowance.take(room));
                if (room == 0 || poll.request().awaitOnly()) {
                    inbox.add(id);
                    return room > 0;
                }
                if (!mayGrow && cursors.needsMemoryFor(id)) {
                    inbox.add(id);
                    if (offers.isEmpty()) {
                        context.memory().require(1, PopCodes.POLLING_FULL, "the group gets no further messages");
                    }
                    break;
                }
                int taken = offer(parent, poll, id, room, offers);
                if (taken == WITHHELD) {
                    withheld.add(id);
                } else {
                    room -= taken;
                }
            }
            withheld.forEach(inbox::add);
            if (offers.isEmpty() && !withheld.isEmpty()) {
                // A push consumer's receive waits in its front end, which pops again.
                poll.result().complete(LitePopped.NOTHING);
            }
        }
        return false;
    }

    /** Adds a name's offer, and returns how much room it takes. One that cannot be read fails a poll without others. */
    private int offer(Parent parent, LitePoll poll, int id, int max, List<Offer> offers) {
        LiteLease lease = parent.view(group).lease(id);
        boolean repeats = lease != null && lease.attempt() != 0 && lease.attempt() == poll.attempt();
        try {
            Offer offer = Offer.of(
                    parent,
                    group,
                    id,
                    Math.min(max, poll.request().maxPerName()),
                    context.rules().maxRetries(group),
                    repeats);
            int inOrder = offer.countInOrder(parent, context.rules().order());
            if (inOrder == 0 && !offer.candidates().isEmpty()) {
                stalled.put(id, context.clock().monotonicNanos() + MOVED_RETRY_NANOS);
                return 0;
            } else if (inOrder < offer.candidates().size()) {
                return offer(parent, poll, id, inOrder, offers);
            }
            Verdict verdict =
                    repeats && !offer.exhausted() ? Verdict.DELIVER : judge(offer, poll.holder(), offers.isEmpty());
            if (verdict == Verdict.WAIT) {
                if (poll.holder().kind() == Holder.Kind.PUSH && !repeats) {
                    return WITHHELD;
                }
                stalled.put(id, context.clock().monotonicNanos());
                return 0;
            }
            offers.add(offer.exhausted() && verdict != Verdict.DEAD_LETTER ? offer.spared() : offer);
            busy.add(id);
            return verdict == Verdict.DELIVER_ALONE ? max : offer.candidates().size();
        } catch (IOException failure) {
            stalled.put(id, context.clock().monotonicNanos() + READ_RETRY_NANOS);
            if (offers.isEmpty()) {
                throw LiteContext.unreadable(failure);
            }
            return 0;
        }
    }

    /** {@code isFirst} is whether the response has no message yet. */
    private Verdict judge(Offer offer, Holder holder, boolean isFirst) {
        Attempts attempts = context.rules().attempts();
        Verdict verdict = offer.exhausted() ? Verdict.DEAD_LETTER : Verdict.DELIVER;
        if (offer.exhausted() && offer.candidates().get(0).retries() - 1 == offer.maxRetries()) {
            Attempts.Key key = offer.keyOf(offer.candidates().get(0).offset());
            verdict = attempts.judge(key, Objects.requireNonNull(offer.lease()).popTime(), holder, () -> false);
            if (verdict == Verdict.DELIVER_ALONE && !(isFirst && attempts.tryStartAlone(key, holder))) {
                return Verdict.WAIT;
            }
        }
        return verdict == Verdict.DELIVER && !attempts.admitsOthers(group, holder) ? Verdict.WAIT : verdict;
    }

    private void deliver(LitePoll poll, List<Offer> offers, LiteAllowance allowance) {
        LiteDelivery delivery = new LiteDelivery(context, poll, offers, allowance);
        CompletableFuture<?> unused = delivery.start().whenComplete((popped, failure) -> {
            allowance.settle(popped == null ? 0 : popped.deliveries().size());
            synchronized (context.state()) {
                for (int i = 0; i < offers.size(); i++) {
                    int id = offers.get(i).id();
                    busy.remove(id);
                    if (delivery.hasStalled(i)) {
                        long pauseNanos = delivery.isUnreadable(i)
                                ? READ_RETRY_NANOS
                                : delivery.isThrottled(i) ? COLD_RETRY_NANOS : 0;
                        stalled.put(id, context.clock().monotonicNanos() + pauseNanos);
                    } else {
                        changed(context.state().view(topic), id);
                    }
                }
            }
            finish(poll, popped, failure);
            serveDue();
        });
    }

    private void finish(LitePoll poll, @Nullable LitePopped popped, @Nullable Throwable failure) {
        if (popped == null) {
            poll.result().completeExceptionally(failure);
        } else if (closed || !popped.deliveries().isEmpty()) {
            poll.result().complete(popped);
        } else {
            LiteInbox inbox = inboxOf(poll.request().clientId());
            inbox.waiting.addFirst(poll);
            due.add(inbox);
        }
    }

    /** Notices expired leases, tries stalled names again, and ends overdue polls. */
    void tick() {
        if (sawPause && !isPaused()) {
            sawPause = false;
            due.addAll(inboxes.values());
        }
        synchronized (context.state()) {
            Parent parent = context.state().view(topic);
            if (context.clock().wallMillis() >= nextVisibleAt) {
                nextVisibleAt = Long.MAX_VALUE;
                parent.view(group).leases().keySet().forEach(id -> changed(parent, id));
            }
            long nowNanos = context.clock().monotonicNanos();
            List<Integer> retried = new ArrayList<>();
            stalled.entrySet().removeIf(name -> nowNanos - name.getValue() >= 0 && retried.add(name.getKey()));
            retried.forEach(id -> changed(parent, id));
        }
        serveDue();
        long nowNanos = context.clock().monotonicNanos();
        List<LitePoll> overdue = new ArrayList<>();
        inboxes.entrySet().removeIf(client -> {
            LiteInbox inbox = client.getValue();
            if (!inbox.waiting.isEmpty() && !due.contains(inbox)) {
                inbox.usedNanos = nowNanos;
                inbox.waiting.removeIf(poll -> poll.isOverdue(nowNanos) && overdue.add(poll));
            }
            return inbox.waiting.isEmpty() && (nowNanos - inbox.usedNanos > IDLE_NANOS || !hasNames(client.getKey()));
        });
        overdue.forEach(poll -> poll.result().complete(LitePopped.NOTHING));
    }

    /** Clients without a subscription are not bounded in number, so they keep no inbox. */
    private boolean hasNames(String client) {
        synchronized (context.state()) {
            return wildcard
                    || !context.state()
                            .view(topic)
                            .view(group)
                            .subscribers
                            .namesOf(client)
                            .isEmpty();
        }
    }

    /** Ends all waiting polls, and holds no more. */
    void close() {
        closed = true;
        List<LiteInbox> all = List.copyOf(inboxes.values());
        inboxes.clear();
        due.clear();
        all.forEach(inbox -> inbox.waiting.forEach(poll -> poll.result().complete(LitePopped.NOTHING)));
    }
}
