package io.pharos.broker.client;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.client.internal.ReadPositions;
import io.pharos.broker.memory.internal.MemoryAccount;
import io.pharos.broker.pull.PullGroups.Subscribed;
import io.pharos.protocol.broker.GetAllProducerInfo;
import io.pharos.protocol.broker.GetConsumerListByGroup;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.remoting.Connection;
import io.pharos.store.QueueName;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Who is there. Every way in which a member leaves ends in {@link #leave}, which happens once for each membership and
 * belongs to the connection that it came over: what is late changes nothing. Thread-safe; readers take immutable values, and
 * what says nothing new takes no lock.
 */
public final class Clients {
    /** Bytes of the client memory budget for each read position; a position uses about a tenth of that. */
    private static final int BYTES_PER_POSITION = 1_600;

    private final ClientSettings settings;
    private final Clock clock;
    private final ClientEvents events;
    private final QueueLocks locks;
    private final Notices notices;
    private final Predicate<String> notified;
    private final Vigil vigil;
    private final Namesakes namesakes;
    private final Returning returning;
    private final Producers producers = new Producers();
    private final Remembered remembered;
    private final ReadPositions positions;
    private final Refusals refusals = new Refusals();

    /** Orders changes of sessions and groups. Nobody outside is called with it held. */
    private final Object lock = new Object();

    private final Sessions sessions = new Sessions();
    private final Map<String, ConsumerGroup> groups = new ConcurrentHashMap<>();

    /**
     * Knows nobody yet.
     *
     * @param caughtUp runs a task once all that had arrived was handled
     * @param locks are released or orphaned when their holder leaves
     * @param notified whether members of a group are told of each other
     */
    public Clients(
            ClientSettings settings,
            Clock clock,
            Scheduler scheduler,
            Executor caughtUp,
            ClientEvents events,
            QueueLocks locks,
            Predicate<String> notified) {
        this.settings = settings;
        this.clock = clock;
        this.events = events;
        this.locks = locks;
        this.notified = notified;
        remembered = new Remembered(settings.mostBytes());
        positions = new ReadPositions(settings.mostBytes() / BYTES_PER_POSITION);
        vigil = new Vigil(settings, clock);
        namesakes = new Namesakes(clock);
        returning = new Returning(clock);
        notices = new Notices(clock, scheduler, caughtUp, settings.window(), this::tell);
        Scheduler.Cancellation unused = scheduler.every(vigil.period(), this::scan);
    }

    /** Expects members of before a restart. To be called before clients come. */
    public void expect(List<Away> members) {
        returning.expect(members);
    }

    /**
     * The members as they are now, those who are expected back among them, for the next start.
     *
     * @param pulled which queues each group pulls, by connection
     */
    public List<Away> members(Map<String, Map<Long, Set<QueueName>>> pulled) {
        List<Away> members = new ArrayList<>(returning.members());
        for (ConsumerGroup group : groups.values()) {
            Map<Long, Set<QueueName>> queues = pulled.getOrDefault(group.name(), Map.of());
            group.members().stream()
                    .filter(Member::complete)
                    .map(member -> new Away(
                            member.clientId(),
                            member.membership(),
                            queues.getOrDefault(member.connection().id(), Set.of())))
                    .forEach(members::add);
        }
        return members;
    }

    /** Somebody asks for a queue or says how far he is in it, who may be a member that is expected back. */
    public void asked(String group, String topic, int queueId, long connectionId) {
        returning.asked(group, topic, queueId, connectionId);
    }

    /** What a member wants of a topic that is expected back and has not said who he is; null when that cannot be known. */
    public @Nullable Subscribed expected(String group, String topic) {
        return returning.subscribed(group, topic);
    }

    /** The client ids of a group, those who are expected back among them, as a body; null when there are none. */
    @Nullable
    ByteBuffer idList(String name) {
        ConsumerGroup group = groups.get(name);
        Set<String> away = returning.ids(name);
        if (away.isEmpty()) {
            return group == null ? null : group.idList();
        }
        Set<String> all = new TreeSet<>(away);
        if (group != null) {
            all.addAll(group.clientIds());
        }
        return ByteBuffer.wrap(new GetConsumerListByGroup.Answer(List.copyOf(all)).encode());
    }

    /**
     * A client says who it is.
     *
     * @return whether it should say its subscriptions in full
     * @throws RequestFailed when its connection speaks for too many clients, or it says more than there is room for
     */
    public boolean heartbeat(HeartBeatBody beat, Connection connection, Command command) {
        Session known = session(connection.id(), beat.clientId());
        if (known != null && known.isAs(beat)) {
            renew(known);
            return false;
        }
        List<Runnable> effects = new ArrayList<>();
        boolean unknown = false;
        synchronized (lock) {
            if (!connection.isOpen()) {
                // Its end was or will be heard; nothing would ever take this away again.
                return false;
            }
            Session there = session(connection.id(), beat.clientId());
            if (there != null) {
                remembered.change(there, beat);
            }
            Session session = there != null ? there : begin(beat, connection, command, effects);
            renew(session);
            for (String group : List.copyOf(session.lost.keySet())) {
                if (!beat.consumerGroups().containsKey(group)) {
                    renounce(session, group);
                }
            }
            restore(session, effects);
            for (String group : List.copyOf(session.members.keySet())) {
                if (!beat.consumerGroups().containsKey(group)) {
                    leave(session, group, Leaving.DROPPED, effects);
                }
            }
            for (Membership membership : beat.consumerGroups().values()) {
                unknown |= join(session, membership, beat, effects);
            }
            producers.set(session, beat.producerGroups());
        }
        effects.forEach(Runnable::run);
        return unknown;
    }

    private void renew(Session session) {
        session.beatNanos = vigil.nowNanos();
        session.beatMillis = clock.wallMillis();
    }

    @Nullable
    Session session(long connectionId, String clientId) {
        return sessions.find(connectionId, clientId);
    }

    private Session begin(HeartBeatBody beat, Connection connection, Command command, List<Runnable> effects) {
        sessions.checkRoom(connection.id());
        Session session = new Session(connection, beat.clientId(), command.language(), command.version());
        remembered.change(session, beat);
        session.begunNanos = clock.monotonicNanos();
        session.seenNanos = vigil.nowNanos();
        sessions.add(session);
        namesakes.add(session);
        if (!settings.lossWithin().isZero()) {
            effects.add(() -> connection.noticeLossWithin(settings.lossWithin()));
        }
        return session;
    }

    /** Gives whether the subscriptions are wanted in full. */
    private boolean join(Session session, Membership said, HeartBeatBody beat, List<Runnable> effects) {
        String name = said.group();
        Member before = session.members.get(name);
        if (before != null && before.isAs(said, beat)) {
            return false;
        }
        Member member = Member.after(before, session, said, beat, clock.wallMillis());
        if (before != null && !before.subscribesAs(member)) {
            positions.resubscribed(name, session.connection.id());
        }
        ConsumerGroup group = groups.getOrDefault(name, new ConsumerGroup(name));
        enter(session, group, member, effects);
        if (before != null
                && !before.subscriptions()
                        .keySet()
                        .equals(member.subscriptions().keySet())) {
            effects.add(() -> notices.changed(name, false));
        }
        Member other = group.firstBeside(session.key());
        boolean isOther = before == null || !before.complete() || !before.subscribesAs(member);
        if (other != null && isOther && member.complete() && !member.subscribesAs(other)) {
            effects.add(() -> events.differs(name, member, other));
        }
        return beat.leavesSubscriptionsOut() && !member.isAs(said, beat);
    }

    private void enter(Session session, ConsumerGroup group, Member member, List<Runnable> effects) {
        String name = group.name();
        groups.put(name, group.with(session.key(), member));
        if (session.members.put(name, member) != null) {
            return;
        }
        refusals.end(session.connection.id());
        if (Member.isSharing(member.membership())) {
            positions.track(name, session.connection.id());
        }
        boolean isExpected = returning.settle(name, session.clientId);
        effects.add(() -> events.joined(name, member));
        if (isExpected) {
            // No news to anybody; and who shares out queues while his route still lacks this broker would lose them.
            return;
        }
        if (group.named(session.clientId) == null) {
            effects.add(() -> notices.changed(name, false));
        } else if (isTold(name, member)) {
            // A client that comes over a new connection is no news but for itself: what it was told over the old one is
            // lost.
            effects.add(() -> events.tell(member, name));
        }
    }

    /** A client leaves groups; what it is not in is nothing to it. */
    public void unregister(
            String clientId, @Nullable String producer, @Nullable String consumer, Connection connection) {
        if (consumer != null) {
            locks.release(consumer, clientId, connection.id());
        }
        if (consumer != null && returning.settle(consumer, clientId)) {
            notices.changed(consumer, true);
        }
        List<Runnable> effects = new ArrayList<>();
        synchronized (lock) {
            Session session = session(connection.id(), clientId);
            if (session == null) {
                return;
            }
            if (producer != null) {
                producers.remove(session, producer);
            }
            if (consumer != null) {
                renounce(session, consumer);
                leave(session, consumer, Leaving.UNREGISTERED, effects);
            }
        }
        effects.forEach(Runnable::run);
    }

    /** A client that was taken for gone is so from a group: it may have taken locks before anybody knew that it is back. */
    private void renounce(Session session, String group) {
        if (session.lost.remove(group) != null) {
            positions.forget(group, session.connection.id());
            locks.orphan(group, session.clientId, session.connection.id());
        }
    }

    /** A connection has ended, for whatever reason. */
    public void closed(Connection connection) {
        List<Runnable> effects = new ArrayList<>();
        synchronized (lock) {
            refusals.end(connection.id());
            sessions.removeAll(connection.id()).forEach(session -> end(session, Leaving.DISCONNECTED, effects));
        }
        returning.closed(connection.id());
        locks.orphanAll(connection.id());
        effects.forEach(Runnable::run);
    }

    private void end(Session session, Leaving why, List<Runnable> effects) {
        List.copyOf(session.members.keySet()).forEach(group -> leave(session, group, why, effects));
        producers.set(session, Set.of());
        namesakes.remove(session);
        remembered.forget(session);
        session.lost.keySet().forEach(group -> positions.forget(group, session.connection.id()));
        session.lost.clear();
        session.isLost = false;
    }

    /** The one way out of a group. */
    private void leave(Session session, String name, Leaving why, List<Runnable> effects) {
        Member member = session.members.remove(name);
        ConsumerGroup group = groups.get(name);
        if (member == null || group == null) {
            return;
        }
        ConsumerGroup rest = group.without(session.key());
        if (rest.isEmpty()) {
            groups.remove(name);
        } else {
            groups.put(name, rest);
        }
        if (why != Leaving.SILENT) {
            positions.forget(name, session.connection.id());
        }
        Member elsewhere = rest.named(session.clientId);
        if (elsewhere == null || why == Leaving.UNREGISTERED || why == Leaving.DROPPED) {
            locks.orphan(name, session.clientId, session.connection.id());
        } else {
            locks.move(name, session.clientId, session.connection.id(), elsewhere.connection());
        }
        effects.add(() -> events.left(name, member, why));
        if (elsewhere == null) {
            effects.add(() -> notices.changed(name, true));
        }
    }

    /** It is back: it gets its memberships again. */
    private void restore(Session session, List<Runnable> effects) {
        session.lost.forEach((name, member) -> {
            ConsumerGroup group = groups.getOrDefault(name, new ConsumerGroup(name));
            enter(session, group, member, effects);
        });
        session.lost.clear();
        session.isLost = false;
    }

    /** Has the members of a group look anew at which queues are theirs, as after a change among them. */
    public void rouse(String group) {
        notices.changed(group, false);
    }

    private boolean isTold(String group, Member member) {
        return !member.isBroadcasting() && notified.test(group);
    }

    private void tell(String name) {
        ConsumerGroup group = groups.get(name);
        if (group != null) {
            group.members().stream()
                    .filter(member -> isTold(name, member))
                    .forEach(member -> events.tell(member, name));
        }
    }

    /** Asks the silent, believes in the end that they are gone, and takes away those without a heartbeat. */
    private void scan() {
        vigil.begin();
        List<Session> silent = new ArrayList<>();
        int followed = 0;
        int heard = 0;
        for (List<Session> here : sessions.byConnection()) {
            for (Session session : here) {
                switch (vigil.look(session)) {
                    case FINE -> {}
                    case TO_ASK -> ask(session);
                    case SILENT -> silent.add(session);
                    case EXPIRED -> expire(session);
                    case BACK -> welcome(session);
                }
                if (vigil.isFollowed(session)) {
                    followed++;
                    heard += vigil.isHeard(session) ? 1 : 0;
                }
            }
        }
        if (!vigil.isDeaf(heard, followed)) {
            silent.stream()
                    .filter(session -> session.connection.heardNanos() == session.heardNanos)
                    .forEach(this::lose);
        }
        namesakes.look(this::ask, pair -> {
            events.duplicate(pair.older.clientId, pair.older.connection, pair.newer.connection, pair.use.consequence);
            if (settings.refuseDuplicates() && pair.use == Namesakes.Use.CONSUMING) {
                // It was too slow to answer when the other one came.
                lose(pair.older);
            }
        });
        returning
                .giveUp((group, connectionId) -> member(group, connectionId) != null)
                .forEach(group -> notices.changed(group, true));
        locks.expireOrphans().forEach(group -> notices.changed(group, true));
        notices.forgetOld();
        locks.forgetOld();
    }

    private void ask(Session session) {
        events.ask(session.connection).whenComplete((answer, failure) -> {
            if (failure == null) {
                if (!session.answers && !settings.lossWithin().isZero()) {
                    session.connection.noticeLossWithin(settings.answeringLossWithin());
                }
                session.answers = true;
                if (session.isLost) {
                    welcome(session);
                }
            }
        });
    }

    /** It was taken for gone and is not. */
    private void welcome(Session session) {
        List<Runnable> effects = new ArrayList<>();
        synchronized (lock) {
            if (session.connection.isOpen()) {
                renew(session);
                if (holderOf(session.clientId, session.connection.id()) != null) {
                    // Its id is another's by now. Its next heartbeat is answered so, or brings it back.
                    List.copyOf(session.lost.keySet()).forEach(group -> renounce(session, group));
                }
                restore(session, effects);
            }
        }
        effects.forEach(Runnable::run);
    }

    private void lose(Session session) {
        List<Runnable> effects = new ArrayList<>();
        synchronized (lock) {
            if (session.connection.isOpen()) {
                session.lost.putAll(session.members);
                session.isLost = true;
                List.copyOf(session.members.keySet()).forEach(group -> leave(session, group, Leaving.SILENT, effects));
            }
        }
        effects.forEach(Runnable::run);
    }

    /** As the original does: what a client that says nothing of itself has to say, it says over a new connection. */
    private void expire(Session session) {
        List<Runnable> effects = new ArrayList<>();
        synchronized (lock) {
            if (sessions.remove(session)) {
                end(session, Leaving.EXPIRED, effects);
                if (sessions.on(session.connection.id()).isEmpty()) {
                    effects.add(session.connection::close);
                }
            }
        }
        effects.forEach(Runnable::run);
    }

    /** A group with at least one member; null for any other. */
    public @Nullable ConsumerGroup group(String name) {
        return groups.get(name);
    }

    /** The member of a group on a connection; null when there is none. Cheap: each pull asks. */
    public @Nullable Member member(String group, long connectionId) {
        return sessions.member(group, connectionId);
    }

    /**
     * Whether a client may have queues of a group for itself: not when it has said who it is and is no member, as after its
     * farewell, since nothing would give them back. After a restart of this server, who has not said it yet may.
     */
    boolean mayLock(String group, String clientId, long connectionId) {
        Session session = session(connectionId, clientId);
        return session == null || session.isLost || session.members.containsKey(group);
    }

    /** Whether a client on a connection was removed as unresponsive, and is not restored yet. */
    public boolean isEvicted(long connectionId) {
        return sessions.on(connectionId).stream().anyMatch(session -> session.isLost);
    }

    /** The newest connection of a client, whether it consumes or produces; null when it has none. */
    public @Nullable Connection connectionOf(String clientId) {
        return connectionsOf(clientId).stream().reduce((older, newer) -> newer).orElse(null);
    }

    /** All connections that use a client id, oldest first. Not part of the public API. */
    public List<Connection> connectionsOf(String clientId) {
        return namesakes.connections(clientId);
    }

    /** All groups with members, by name. */
    public Map<String, ConsumerGroup> groups() {
        return new TreeMap<>(groups);
    }

    /** The read positions of push consumers. */
    public ReadPositions positions() {
        return positions;
    }

    /** The connection of a group's producers, each in turn; null if none is connected. */
    public @Nullable Connection nextProducer(String group) {
        return nextProducer(group, connection -> true);
    }

    /** The same among the connections that meet a condition, which must be quick. */
    public @Nullable Connection nextProducer(String group, Predicate<Connection> eligible) {
        return producers.next(group, eligible);
    }

    /** The connected producers by group. */
    public Map<String, List<GetAllProducerInfo.Producer>> producersByGroup() {
        return producers.all();
    }

    Clock clock() {
        return clock;
    }

    Producers producers() {
        return producers;
    }

    /** Clients that are connected: one for each id and connection. */
    public int size() {
        return sessions.size();
    }

    /** What is wrong in a group as far as it is known: a sentence for each thing, a bounded number of them. */
    public List<String> findings(ConsumerGroup group) {
        List<String> findings = new ArrayList<>(group.differences());
        findings.addAll(namesakes.findings(Namesakes.Use.CONSUMING, group.name()));
        return findings;
    }

    /** The same for a group of producers. */
    List<String> producerFindings(String group) {
        return namesakes.findings(Namesakes.Use.PRODUCING, group);
    }

    /** Groups whose members subscribe differently. */
    public int mixedGroups() {
        return (int) groups.values().stream().filter(ConsumerGroup::isMixed).count();
    }

    /** Client ids that two living connections use. */
    public int duplicates() {
        return namesakes.count();
    }

    /** Refuses consuming on a client's connection, unless another client consumes over it. Its producers and heartbeat still work. */
    void refuse(Connection connection, String why) {
        synchronized (lock) {
            List<Session> here = sessions.on(connection.id());
            if (connection.isOpen() && here.stream().allMatch(session -> session.members.isEmpty())) {
                here.forEach(this::renew);
                refusals.add(connection.id(), why);
            }
        }
    }

    /**
     * Lets pass what comes over a connection whose client was not refused. Cheap: each pull asks.
     *
     * @throws RequestFailed with the remark of the refusal
     */
    public void checkNotRefused(long connectionId) {
        refusals.check(connectionId);
    }

    /** Whether all members of a group must subscribe alike. */
    boolean mustSubscribeAlike() {
        return settings.refuseDifferences();
    }

    /** Whose an id is that is used over a connection, where ids are not shared; null when it is nobody else's. */
    @Nullable
    Connection holderOf(String clientId, long connectionId) {
        return settings.refuseDuplicates() ? namesakes.find(clientId, connectionId) : null;
    }

    /** Makes it part of a broker's memory budget. Not part of the public API. */
    public void limitBy(MemoryAccount account) {
        remembered.limitBy(account);
    }
}
