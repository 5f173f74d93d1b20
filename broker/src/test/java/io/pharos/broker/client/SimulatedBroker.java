package io.pharos.broker.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.client.SimulatedClient.Line;
import io.pharos.broker.client.SimulatedClient.Sent;
import io.pharos.broker.client.SimulatedClient.State;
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
    private static final int ASKED_AFTER = steps(5);

    private static final int LOST_AFTER = steps(10);
    /** What was sent arrives after at most this, unless its sender is cut off. */
    private static final int DELAY = 3;
    /** From a silence that is long enough to its being noticed. */
    private static final int SCANS = 4;

    private static final int QUEUES = 3;

    private final ClientWorld world = new ClientWorld(ClientSettings.DEFAULT, true);
    private final Random random;
    private final boolean troubles;
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final List<Line> lines = new ArrayList<>();
    private final Map<String, Long> holders = new HashMap<>();
    private final Map<String, Set<String>> ids = new TreeMap<>();
    private final Map<String, Owed> owed = new TreeMap<>();
    private int now;
    private int pausedUntil;
    private int deafStep = -LOST_AFTER;
    private int happenedBefore;
    private int silentLeaves;
    private long checks;

    /** Who has to be told of a group's change since a time. */
    private record Owed(long millis, Set<Long> connections) {}

    /** With no troubles, whatever happens to a client is over before its silence means anything. */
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

    int silentLeaves() {
        return silentLeaves;
    }

    long checks() {
        return checks;
    }

    String someGroup() {
        return "g" + random.nextInt(3);
    }

    Line accept(String clientId) {
        Line line = new Line(world.connect(), clientId);
        line.heardStep = now;
        lines.add(line);
        return line;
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
            world.pass(STEP);
            follow();
        }
        List.copyOf(lines).forEach(this::deliver);
        if (!timerFirst) {
            world.pass(STEP);
            follow();
        }
        check();
    }

    private void happen(SimulatedClient client) {
        // Harmless events must not follow each other closely, or they add up to a silence that is not harmless.
        if (!troubles && (!client.isSettled() || now - pausedUntil <= steps(2))) {
            return;
        }
        int harmless = 1 + random.nextInt(steps(3));
        int time = troubles ? 1 + random.nextInt(random.nextBoolean() ? steps(15) : steps(150)) : harmless;
        switch (random.nextInt(9)) {
            case 0 -> client.become(State.FROZEN, time);
            case 1 -> client.become(State.CUT, time);
            case 2 -> client.become(State.DEAD, time);
            case 3 -> client.reconnect();
            case 4 -> pausedUntil = Math.max(pausedUntil, now + 1 + random.nextInt(steps(20)));
            case 5, 6 -> client.lock();
            default -> client.change();
        }
    }

    private SimulatedClient ownerOf(Line line) {
        return clients.stream()
                .filter(client -> line.clientId.startsWith(client.name + "-"))
                .findFirst()
                .orElseThrow();
    }

    private void deliver(Line line) {
        SimulatedClient owner = ownerOf(line);
        if (line.underWay.isEmpty() || owner.state == State.CUT) {
            return;
        }
        line.waited++;
        if (line.waited < DELAY && random.nextBoolean()) {
            return;
        }
        line.waited = 0;
        // What is under way on one connection arrives in order, and with its end at once.
        for (Sent next = line.underWay.poll(); next != null; next = line.underWay.poll()) {
            take(owner, line, next);
        }
    }

    private void take(SimulatedClient owner, Line line, Sent sent) {
        if (!line.connection.isOpen()) {
            return;
        }
        line.heardStep = now;
        line.connection.hear();
        switch (sent.kind()) {
            case HEARTBEAT -> {
                line.beatStep = now;
                line.named.clear();
                line.named.addAll(sent.groups());
                line.lost.clear();
                boolean wantsMore = world.beat(
                        line.connection,
                        line.clientId,
                        sent.fingerprint(),
                        sent.isShort(),
                        SimulatedClient.memberships(sent));
                owner.answered(line, sent, wantsMore);
            }
            case UNREGISTRATION -> {
                String group = sent.groups().iterator().next();
                line.named.remove(group);
                line.lost.remove(group);
                world.clients.unregister(line.clientId, null, group, line.connection);
                release(line, group);
            }
            case ANSWER -> {
                CompletableFuture<Object> question = world.asked.remove(line.connection.id());
                line.answers |= question != null;
                if (question != null) {
                    question.complete("anything");
                }
            }
            case LOCK -> lock(line, sent.groups().iterator().next());
            case END -> end(line);
        }
        follow();
    }

    private void end(Line line) {
        world.close(line.connection);
        line.named.stream().filter(group -> !line.lost.contains(group)).forEach(group -> bequeath(line, group));
        holders.values().removeIf(holder -> holder == line.connection.id());
        lines.remove(line);
    }

    private void release(Line line, String group) {
        holders.entrySet()
                .removeIf(lock -> lock.getKey().startsWith(group + "/") && lock.getValue() == line.connection.id());
    }

    /** A client whose connection is lost keeps its locks when it is there over another one. */
    private void bequeath(Line line, String group) {
        lines.stream()
                .filter(other -> other != line && other.clientId.equals(line.clientId))
                .filter(other -> other.named.contains(group) && !other.lost.contains(group))
                .findFirst()
                .ifPresent(heir -> holders.replaceAll(
                        (queue, holder) -> queue.startsWith(group + "/") && holder == line.connection.id()
                                ? Long.valueOf(heir.connection.id())
                                : holder));
        release(line, group);
    }

    /** A lock is had by who asked first, until it leaves; another connection of the same client may take it along. */
    private void lock(Line line, String group) {
        int queue = random.nextInt(QUEUES);
        String key = group + "/" + queue;
        Long holder = holders.get(key);
        boolean isFree = holder == null
                || lines.stream()
                        .anyMatch(other -> other.connection.id() == holder && other.clientId.equals(line.clientId));
        boolean granted = world.lock(line.connection, line.clientId, group, queue) == 1;
        // A lock that is not renewed for a minute is anybody's.
        if (granted || isFree) {
            assertThat(granted)
                    .as("%s of %s at step %d", key, line.clientId, now)
                    .isTrue();
            holders.put(key, line.connection.id());
        }
    }

    /** Takes over into the model what the registry may decide by itself, and sees whether it had a reason. */
    private void follow() {
        for (; happenedBefore < world.happened.size(); happenedBefore++) {
            String[] words = world.happened.get(happenedBefore).split(" ", -1);
            assertThat(words[0]).as("nobody uses an id twice").isNotEqualTo("duplicate");
            if (words[0].equals("left") && words[3].equals("SILENT")) {
                silentLeaves++;
                Line line = silentLine(words[1], words[2]);
                line.lost.add(words[1]);
                line.lostStep = now;
                bequeath(line, words[1]);
            } else if (words[0].equals("left") && words[3].equals("EXPIRED")) {
                for (Line line : List.copyOf(lines)) {
                    if (!line.connection.isOpen()) {
                        assertThat(now - line.beatStep).isGreaterThanOrEqualTo(steps(110));
                        holders.values().removeIf(holder -> holder == line.connection.id());
                        lines.remove(line);
                    }
                }
            }
        }
        for (Line line : lines) {
            if (world.asked.containsKey(line.connection.id())) {
                line.isAsked = true;
            }
            boolean isBack = !line.lost.isEmpty()
                    && line.lost.stream().allMatch(group -> world.clients.member(group, line.connection.id()) != null);
            if (isBack) {
                line.lost.clear();
            }
        }
    }

    private Line silentLine(String group, String clientId) {
        for (Line line : lines) {
            boolean isGone = world.clients.member(group, line.connection.id()) == null;
            if (line.clientId.equals(clientId) && line.named.contains(group) && !line.lost.contains(group) && isGone) {
                assertThat(line.answers).as("%s has never answered", clientId).isTrue();
                assertThat(now - line.heardStep)
                        .as("silence of %s at step %d", clientId, now)
                        .isGreaterThanOrEqualTo(LOST_AFTER - 2);
                return line;
            }
        }
        throw new AssertionError(clientId + " left " + group + " at step " + now + " and was not in it");
    }

    private void check() {
        Map<String, Set<Long>> expected = new TreeMap<>();
        for (Line line : lines) {
            for (String group : line.named) {
                if (!line.lost.contains(group)) {
                    expected.computeIfAbsent(group, name -> new TreeSet<>()).add(line.connection.id());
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
        checkSilence();
        checkNotices(actual);
    }

    /** Who said nothing for long enough is gone, unless hardly anybody is heard; who said something is back. */
    private void checkSilence() {
        List<Line> members = lines.stream()
                .filter(line -> line.answers && !line.named.isEmpty() && line.lost.isEmpty())
                .toList();
        long unheard = members.stream()
                .filter(line -> now - line.heardStep >= ASKED_AFTER - SCANS - DELAY)
                .count();
        if ((members.size() - unheard) * 10 < members.size() && unheard >= 3) {
            deafStep = now;
        }
        boolean isCalm = now - deafStep > SCANS && now - pausedUntil > LOST_AFTER + SCANS;
        for (Line line : lines) {
            int silence = now - line.heardStep;
            if (isCalm && line.answers && silence > LOST_AFTER + SCANS) {
                assertThat(line.lost)
                        .as("%s is silent at step %d", line.clientId, now)
                        .containsAll(line.named);
            }
            if (line.heardStep > line.lostStep && silence > SCANS && now - pausedUntil > SCANS) {
                assertThat(line.lost)
                        .as("%s is back at step %d", line.clientId, now)
                        .isEmpty();
            }
        }
    }

    /** Each member is told after the last change, and not more often than is promised. */
    private void checkNotices(Map<String, Set<Long>> members) {
        long millis = world.clock.monotonicNanos() / 1_000_000;
        long window = ClientSettings.DEFAULT.window().toMillis();
        for (String group : List.of("g0", "g1", "g2")) {
            Set<String> present = world.ids(group);
            Set<Long> connections = members.getOrDefault(group, Set.of());
            if (!present.equals(ids.put(group, present))) {
                owed.put(group, new Owed(millis - 2 * STEP.toMillis(), Set.copyOf(connections)));
            }
            Owed debt = owed.get(group);
            if (debt != null && millis - debt.millis > 2 * STEP.toMillis() + window && now > pausedUntil + 1) {
                for (long connection : debt.connections) {
                    if (connections.contains(connection)) {
                        List<Long> times = world.told.getOrDefault(connection, List.of());
                        assertThat(times)
                                .as("notices of %s at step %d", group, now)
                                .isNotEmpty();
                        assertThat(times.get(times.size() - 1)).isGreaterThanOrEqualTo(debt.millis);
                    }
                }
                owed.remove(group);
            }
        }
    }
}
