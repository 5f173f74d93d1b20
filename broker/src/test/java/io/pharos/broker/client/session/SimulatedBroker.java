package io.pharos.broker.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.client.session.SimulatedClient.Sent;
import io.pharos.broker.client.session.SimulatedClient.SimulatedConnection;
import io.pharos.broker.client.session.SimulatedClient.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** A registry between simulated clients, and the model that it is compared with after each step. */
final class SimulatedBroker {
    private static final Duration STEP = Duration.ofMillis(250);
    private static final int PROBED_AFTER = steps(5);

    private static final int LOST_AFTER = steps(10);
    /** The maximum delivery delay in steps, unless the sender has lost its network. */
    private static final int DELAY = 3;
    /** The steps from reaching the eviction timeout until it is detected. */
    private static final int SCANS = 4;

    private static final int QUEUES = 3;

    private final ClientWorld world = new ClientWorld(ClientSettings.DEFAULT, true);
    private final Random random;
    private final boolean troubles;
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final List<SimulatedConnection> links = new ArrayList<>();
    private final Map<String, Long> holders = new HashMap<>();
    private final Map<String, Set<String>> ids = new TreeMap<>();
    private final Map<String, PendingNotification> pending = new TreeMap<>();
    private int now;
    private int pausedUntil;
    private int isolatedStep = -LOST_AFTER;
    private int eventsSeen;
    private int evictions;
    private long checks;

    /** The connections that must be notified of a group's change since a time. */
    private record PendingNotification(long millis, Set<Long> connections) {}

    /** Without {@code troubles}, every disturbance of a client ends before it could be evicted. */
    SimulatedBroker(long seed, int count, boolean troubles) {
        random = new Random(seed);
        this.troubles = troubles;
        for (int i = 0; i < count; i++) {
            clients.add(new SimulatedClient(this, random, "c" + i));
        }
    }

    static int steps(int seconds) {
        return (int) (Duration.ofSeconds(seconds).toMillis() / STEP.toMillis());
    }

    int now() {
        return now;
    }

    int evictions() {
        return evictions;
    }

    long checks() {
        return checks;
    }

    String someGroup() {
        return "g" + random.nextInt(3);
    }

    SimulatedConnection accept(String clientId) {
        SimulatedConnection link = new SimulatedConnection(world.connect(), clientId);
        link.lastReadStep = now;
        links.add(link);
        return link;
    }

    void step() {
        now++;
        if (random.nextInt(steps(5)) == 0) {
            happen(clients.get(random.nextInt(clients.size())));
        }
        clients.forEach(SimulatedClient::step);
        if (now < pausedUntil) {
            world.clock.advance(STEP);
            return;
        }
        boolean timerFirst = random.nextBoolean();
        if (timerFirst) {
            world.advance(STEP);
            follow();
        }
        List.copyOf(links).forEach(this::deliver);
        if (!timerFirst) {
            world.advance(STEP);
            follow();
        }
        check();
    }

    private void happen(SimulatedClient client) {
        // Harmless events must not follow each other closely, or they add up to the eviction timeout.
        if (!troubles && (!client.isSettled() || now - pausedUntil <= steps(2))) {
            return;
        }
        int harmless = 1 + random.nextInt(steps(3));
        int time = troubles ? 1 + random.nextInt(random.nextBoolean() ? steps(15) : steps(150)) : harmless;
        switch (random.nextInt(9)) {
            case 0 -> client.become(State.FROZEN, time);
            case 1 -> client.become(State.PARTITIONED, time);
            case 2 -> client.become(State.DEAD, time);
            case 3 -> client.reconnect();
            case 4 -> pausedUntil = Math.max(pausedUntil, now + 1 + random.nextInt(steps(20)));
            case 5, 6 -> client.lock();
            default -> client.change();
        }
    }

    private SimulatedClient ownerOf(SimulatedConnection link) {
        return clients.stream()
                .filter(client -> link.clientId.startsWith(client.name + "-"))
                .findFirst()
                .orElseThrow();
    }

    private void deliver(SimulatedConnection link) {
        SimulatedClient owner = ownerOf(link);
        if (link.inFlight.isEmpty() || owner.state == State.PARTITIONED) {
            return;
        }
        link.waited++;
        if (link.waited < DELAY && random.nextBoolean()) {
            return;
        }
        link.waited = 0;
        // The data in flight on one connection arrives in order, together with its close.
        for (Sent next = link.inFlight.poll(); next != null; next = link.inFlight.poll()) {
            receive(owner, link, next);
        }
    }

    private void receive(SimulatedClient owner, SimulatedConnection link, Sent sent) {
        if (!link.connection.isOpen()) {
            return;
        }
        link.lastReadStep = now;
        link.connection.markRead();
        switch (sent.kind()) {
            case HEARTBEAT -> {
                link.heartbeatStep = now;
                link.named.clear();
                link.named.addAll(sent.groups());
                link.evicted.clear();
                boolean wantsMore = world.beat(
                        link.connection,
                        link.clientId,
                        sent.fingerprint(),
                        sent.isShort(),
                        SimulatedClient.memberships(sent));
                owner.onHeartbeatResponse(link, sent, wantsMore);
            }
            case UNREGISTRATION -> {
                String group = sent.groups().iterator().next();
                link.named.remove(group);
                link.evicted.remove(group);
                world.clients.unregister(link.clientId, null, group, link.connection);
                release(link, group);
            }
            case PROBE_RESPONSE -> {
                CompletableFuture<Object> probe = world.probes.remove(link.connection.id());
                link.respondsToProbes |= probe != null;
                if (probe != null) {
                    probe.complete("anything");
                }
            }
            case LOCK -> lock(link, sent.groups().iterator().next());
            case END -> end(link);
        }
        follow();
    }

    private void end(SimulatedConnection link) {
        world.close(link.connection);
        link.named.stream().filter(group -> !link.evicted.contains(group)).forEach(group -> transferLocks(link, group));
        holders.values().removeIf(holder -> holder == link.connection.id());
        links.remove(link);
    }

    private void release(SimulatedConnection link, String group) {
        holders.entrySet()
                .removeIf(lock -> lock.getKey().startsWith(group + "/") && lock.getValue() == link.connection.id());
    }

    /** A client that loses a connection keeps its locks if it is registered on another one. */
    private void transferLocks(SimulatedConnection link, String group) {
        links.stream()
                .filter(other -> other != link && other.clientId.equals(link.clientId))
                .filter(other -> other.named.contains(group) && !other.evicted.contains(group))
                .findFirst()
                .ifPresent(successor -> holders.replaceAll(
                        (queue, holder) -> queue.startsWith(group + "/") && holder == link.connection.id()
                                ? Long.valueOf(successor.connection.id())
                                : holder));
        release(link, group);
    }

    /** The first client to request a lock holds it until it leaves. Its other connection may take the lock over. */
    private void lock(SimulatedConnection link, String group) {
        int queue = random.nextInt(QUEUES);
        String key = group + "/" + queue;
        Long holder = holders.get(key);
        boolean isFree = holder == null
                || links.stream()
                        .anyMatch(other -> other.connection.id() == holder && other.clientId.equals(link.clientId));
        boolean granted = world.lock(link.connection, link.clientId, group, queue) == 1;
        // A lock that is not renewed for a minute is free.
        if (granted || isFree) {
            assertThat(granted)
                    .as("%s of %s at step %d", key, link.clientId, now)
                    .isTrue();
            holders.put(key, link.connection.id());
        }
    }

    /** Applies the registry's own decisions to the model, and checks that each was justified. */
    private void follow() {
        for (; eventsSeen < world.events.size(); eventsSeen++) {
            String[] words = world.events.get(eventsSeen).split(" ", -1);
            assertThat(words[0]).as("no id is used twice").isNotEqualTo("duplicate");
            if (words[0].equals("left") && words[3].equals("SILENT")) {
                evictions++;
                SimulatedConnection link = evictedLink(words[1], words[2]);
                link.evicted.add(words[1]);
                link.lostStep = now;
                transferLocks(link, words[1]);
            } else if (words[0].equals("left") && words[3].equals("EXPIRED")) {
                for (SimulatedConnection link : List.copyOf(links)) {
                    if (!link.connection.isOpen()) {
                        assertThat(now - link.heartbeatStep).isGreaterThanOrEqualTo(steps(110));
                        holders.values().removeIf(holder -> holder == link.connection.id());
                        links.remove(link);
                    }
                }
            }
        }
        for (SimulatedConnection link : links) {
            if (world.probes.containsKey(link.connection.id())) {
                link.isProbed = true;
            }
            boolean isBack = !link.evicted.isEmpty()
                    && link.evicted.stream()
                            .allMatch(group -> world.clients.member(group, link.connection.id()) != null);
            if (isBack) {
                link.evicted.clear();
            }
        }
    }

    private SimulatedConnection evictedLink(String group, String clientId) {
        for (SimulatedConnection link : links) {
            boolean isGone = world.clients.member(group, link.connection.id()) == null;
            if (link.clientId.equals(clientId)
                    && link.named.contains(group)
                    && !link.evicted.contains(group)
                    && isGone) {
                assertThat(link.respondsToProbes)
                        .as("%s has never answered", clientId)
                        .isTrue();
                assertThat(now - link.lastReadStep)
                        .as("silence of %s at step %d", clientId, now)
                        .isGreaterThanOrEqualTo(LOST_AFTER - 2);
                return link;
            }
        }
        throw new AssertionError(clientId + " left " + group + " at step " + now + " and was not in it");
    }

    private void check() {
        Map<String, Set<Long>> expected = new TreeMap<>();
        for (SimulatedConnection link : links) {
            for (String group : link.named) {
                if (!link.evicted.contains(group)) {
                    expected.computeIfAbsent(group, name -> new TreeSet<>()).add(link.connection.id());
                }
            }
        }
        Map<String, Set<Long>> actual = new TreeMap<>();
        world.clients
                .groups()
                .forEach((name, group) -> group.members()
                        .forEach(member -> actual.computeIfAbsent(name, same -> new TreeSet<>())
                                .add(member.connection().id())));
        assertThat(actual).as("members at step %d", now).isEqualTo(expected);
        assertThat(world.locks.size()).as("locks at step %d", now).isLessThanOrEqualTo(holders.size());
        checks += actual.size();
        checkEvictions();
        checkNotifications(actual);
    }

    /**
     * Checks that long-idle clients are evicted unless the broker seems isolated, and that active ones are restored.
     */
    private void checkEvictions() {
        List<SimulatedConnection> members = links.stream()
                .filter(link -> link.respondsToProbes && !link.named.isEmpty() && link.evicted.isEmpty())
                .toList();
        long unresponsive = members.stream()
                .filter(link -> now - link.lastReadStep >= PROBED_AFTER - SCANS - DELAY)
                .count();
        if ((members.size() - unresponsive) * 10 < members.size() && unresponsive >= 3) {
            isolatedStep = now;
        }
        boolean isCalm = now - isolatedStep > SCANS && now - pausedUntil > LOST_AFTER + SCANS;
        for (SimulatedConnection link : links) {
            int silence = now - link.lastReadStep;
            if (isCalm && link.respondsToProbes && silence > LOST_AFTER + SCANS) {
                assertThat(link.evicted)
                        .as("%s is silent at step %d", link.clientId, now)
                        .containsAll(link.named);
            }
            if (link.lastReadStep > link.lostStep && silence > SCANS && now - pausedUntil > SCANS) {
                assertThat(link.evicted)
                        .as("%s is back at step %d", link.clientId, now)
                        .isEmpty();
            }
        }
    }

    /** Checks that each member is notified after the last change, and no more often than promised. */
    private void checkNotifications(Map<String, Set<Long>> members) {
        long millis = world.clock.monotonicNanos() / 1_000_000;
        long window = ClientSettings.DEFAULT.window().toMillis();
        for (String group : List.of("g0", "g1", "g2")) {
            Set<String> present = world.ids(group);
            Set<Long> connections = members.getOrDefault(group, Set.of());
            if (!present.equals(ids.put(group, present))) {
                pending.put(group, new PendingNotification(millis - 2 * STEP.toMillis(), Set.copyOf(connections)));
            }
            PendingNotification notification = pending.get(group);
            if (notification != null
                    && millis - notification.millis > 2 * STEP.toMillis() + window
                    && now > pausedUntil + 1) {
                for (long connection : notification.connections) {
                    if (connections.contains(connection)) {
                        List<Long> times = world.notified.getOrDefault(connection, List.of());
                        assertThat(times)
                                .as("notices of %s at step %d", group, now)
                                .isNotEmpty();
                        assertThat(times.get(times.size() - 1)).isGreaterThanOrEqualTo(notification.millis);
                    }
                }
                pending.remove(group);
            }
        }
    }
}
