package io.pharos.broker.client.session;

import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.Subscription;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Simulates an Apache RocketMQ consumer: it sends heartbeats, responds to probes, and reconnects when it must. */
final class SimulatedClient {
    static final int HEARTBEAT = SimulatedBroker.steps(30);

    /** The state of the process. */
    enum State {
        LIVE,
        /** It does nothing; its connection is open. */
        FROZEN,
        /** It can neither send nor receive. */
        PARTITIONED,
        DEAD
    }

    /** The kinds of data in flight to the broker. */
    enum Kind {
        HEARTBEAT,
        UNREGISTRATION,
        PROBE_RESPONSE,
        LOCK,
        END
    }

    /** One item in flight; {@code groups} are those at the time of sending. */
    record Sent(Kind kind, Set<String> groups, boolean isShort, int fingerprint) {}

    /** One of the client's connections, with the data that has not arrived yet. */
    static final class SimulatedConnection {
        final FakeConnection connection;
        final String clientId;
        final Deque<Sent> inFlight = new ArrayDeque<>();
        final Set<String> named = new TreeSet<>();
        final Set<String> evicted = new TreeSet<>();
        boolean isProbed;
        boolean respondsToProbes;
        int waited;
        int lastReadStep;
        int lostStep;
        int heartbeatStep;

        SimulatedConnection(FakeConnection connection, String clientId) {
            this.connection = connection;
            this.clientId = clientId;
        }
    }

    private final SimulatedBroker broker;
    private final Random random;
    private final boolean isSecondVersion;
    private final int offset;
    private int incarnation;
    private int untilStep;
    private int liveStep;
    private int knownFingerprint;
    private @Nullable SimulatedConnection link;
    final Set<String> wanted = new TreeSet<>();
    final String name;
    State state = State.LIVE;

    SimulatedClient(SimulatedBroker broker, Random random, String name) {
        this.broker = broker;
        this.random = random;
        this.name = name;
        isSecondVersion = random.nextBoolean();
        offset = random.nextInt(HEARTBEAT);
        wanted.add(broker.someGroup());
    }

    void become(State next, int steps) {
        if (state == State.DEAD && next != State.DEAD) {
            return;
        }
        if (next == State.DEAD && link != null) {
            // Its kernel closes the connection.
            send(Kind.END, Set.of());
            link = null;
        }
        state = next;
        untilStep = broker.now() + steps;
    }

    void step() {
        if (state != State.LIVE && broker.now() >= untilStep) {
            comeBack();
        }
        if (state != State.LIVE) {
            return;
        }
        if (link == null || !link.connection.isOpen()) {
            connect();
        } else if (broker.now() % HEARTBEAT == offset) {
            sendHeartbeat();
        }
        if (link != null && link.isProbed) {
            link.isProbed = false;
            send(Kind.PROBE_RESPONSE, Set.of());
        }
    }

    private void comeBack() {
        if (state == State.DEAD) {
            incarnation++;
        } else if (state == State.PARTITIONED && random.nextBoolean()) {
            reconnect();
        }
        state = State.LIVE;
        liveStep = broker.now();
    }

    /** Whether the client has been live for long enough to have responded to any probe. */
    boolean isSettled() {
        return state == State.LIVE && broker.now() - liveStep > SimulatedBroker.steps(2);
    }

    /** Drops the connection, which the broker detects later, and opens a new one. */
    void reconnect() {
        if (link != null) {
            send(Kind.END, Set.of());
            link = null;
        }
        if (state == State.LIVE) {
            connect();
        }
    }

    private void connect() {
        link = broker.accept(name + "-" + incarnation);
        knownFingerprint = 0;
        sendHeartbeat();
    }

    /** It starts or stops a consumer. */
    void change() {
        String group = broker.someGroup();
        if (state != State.LIVE || link == null) {
            return;
        }
        if (wanted.remove(group)) {
            send(Kind.UNREGISTRATION, Set.of(group));
        } else {
            wanted.add(group);
            sendHeartbeat();
        }
    }

    void lock() {
        if (state == State.LIVE && link != null && !wanted.isEmpty()) {
            send(Kind.LOCK, Set.of(wanted.iterator().next()));
        }
    }

    private void sendHeartbeat() {
        int fingerprint = isSecondVersion ? 1 + wanted.hashCode() : 0;
        boolean isShort = isSecondVersion && fingerprint == knownFingerprint;
        if (link != null) {
            link.inFlight.add(new Sent(Kind.HEARTBEAT, new TreeSet<>(wanted), isShort, fingerprint));
        }
    }

    /** Handles the broker's response to a heartbeat. */
    void onHeartbeatResponse(SimulatedConnection on, Sent heartbeat, boolean wantsMore) {
        if (on == link && state == State.LIVE) {
            knownFingerprint = heartbeat.isShort() && wantsMore ? 0 : heartbeat.fingerprint();
        }
    }

    private void send(Kind kind, Set<String> groups) {
        if (link != null) {
            link.inFlight.add(new Sent(kind, groups, false, 0));
        }
    }

    boolean has(SimulatedConnection other) {
        return link == other;
    }

    static Membership[] memberships(Sent heartbeat) {
        return heartbeat.groups().stream()
                .map(group -> heartbeat.isShort()
                        ? ClientWorld.member(group)
                        : ClientWorld.member(group, Subscription.toTags("t-" + group, "*", 1)))
                .toArray(Membership[]::new);
    }
}
