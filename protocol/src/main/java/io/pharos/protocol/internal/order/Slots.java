package io.pharos.protocol.internal.order;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lite.LiteTopics;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Where the keys of a topic go: a fixed list of slots, each of which names a queue. At rest, each writable queue has one slot.
 * Immutable. Its JSON form is stored.
 *
 * @param version grows with each change; 0 for a topic that has never had one
 * @param unified whether gRPC producers take the remainder of a key's hash like the others, and not a jump hash
 * @param runs the slots in order; empty if keys follow the topic's route
 * @param queues the number of write queues of each broker group that may have slots
 */
public record Slots(long version, boolean unified, List<Run> runs, Map<String, Integer> queues) {
    public static final Slots NONE = new Slots(0, false, List.of(), Map.of());
    public static final int FEATURE_LEVEL = 7;
    public static final int MAX_SLOTS = 8_192;

    /** The field of a route query whose sender learns slots from the brokers, and so gets a route with all writable queues. */
    public static final String FOLLOWER_FIELD = "pharosFollowsSlots";

    /**
     * Consecutive slots in the first queues of a broker group, which is all that a route's {@code orderTopicConf} can express.
     *
     * @param home the group to which they return, in slots that Pharos 1.3.0 has stored
     */
    public record Run(String broker, int count, String home) {}

    /** A queue of the topic. */
    public record Place(String broker, int queueId) {}

    public Slots {
        runs = List.copyOf(runs);
        queues = Collections.unmodifiableMap(new TreeMap<>(queues));
        if (runs.stream().anyMatch(run -> run.count < 1)
                || runs.stream().mapToLong(Run::count).sum() > MAX_SLOTS) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "a topic can have at most " + MAX_SLOTS + " slots, in runs of at least one");
        }
    }

    /** One slot for each queue, in the order in which producers list the queues of a route. */
    public static Slots of(Map<String, Integer> queues, boolean unified) {
        List<Run> runs = new ArrayList<>();
        new TreeMap<>(queues).forEach((broker, count) -> runs.add(new Run(broker, count, broker)));
        return new Slots(0, unified, runs, queues);
    }

    public boolean isFixed() {
        return !runs.isEmpty();
    }

    /** Whether each owner has one run, in the order in which producers list the queues of a route. */
    public boolean isPlain() {
        return runs.stream().map(Run::broker).toList().equals(List.copyOf(owners()));
    }

    /** These slots as the successor of others. The time keeps the versions of a recreated topic above its old ones. */
    public Slots after(Slots previous, long nowMillis) {
        return new Slots(Math.max(previous.version + 1, nowMillis), unified, runs, queues);
    }

    /** This version without slots, so that keys follow the route. */
    public Slots ended() {
        return new Slots(version, unified, List.of(), Map.of());
    }

    /** The queue of each slot. */
    public List<Place> places() {
        return runs.stream()
                .flatMap(run -> IntStream.range(0, run.count).mapToObj(id -> new Place(run.broker, id)))
                .toList();
    }

    /** The broker group of a lite topic; empty if keys follow the route. */
    public String ownerOfLiteTopic(String name) {
        int slot = LiteTopics.queueIndex(
                name.hashCode(), runs.stream().mapToInt(Run::count).sum());
        for (Run run : runs) {
            slot -= run.count;
            if (slot < 0) {
                return run.broker;
            }
        }
        return "";
    }

    /** The broker groups that have slots. */
    public Set<String> owners() {
        return runs.stream().map(Run::broker).collect(Collectors.toCollection(TreeSet::new));
    }

    /** How many of a broker group's queues have slots. */
    public int queuesUsedOn(String broker) {
        return runs.stream()
                .filter(run -> run.broker.equals(broker))
                .mapToInt(Run::count)
                .max()
                .orElse(0);
    }

    /** As a route's {@code orderTopicConf}, such as {@code a:4;c:4;b:8}. */
    public String routeText() {
        return runs.stream().map(run -> run.broker + ":" + run.count).collect(Collectors.joining(";"));
    }

    /** All that a producer needs. */
    public String producerText() {
        return version + " " + unified + " " + routeText();
    }

    /** Reads a {@link #producerText}. Throws {@link IllegalArgumentException} if it is malformed. */
    public static Slots parse(String text) {
        String[] parts = text.split(" ", 3);
        if (parts.length < 2) {
            throw new IllegalArgumentException("not the slots of a topic: " + Quoted.bounded(text));
        }
        List<Run> runs = new ArrayList<>();
        for (String run : parts.length < 3 || parts[2].isEmpty() ? new String[0] : parts[2].split(";", -1)) {
            String broker = run.substring(0, Math.max(0, run.lastIndexOf(':')));
            runs.add(new Run(broker, Integer.parseInt(run.substring(run.lastIndexOf(':') + 1)), broker));
        }
        return new Slots(Long.parseLong(parts[0]), Boolean.parseBoolean(parts[1]), runs, Map.of());
    }
}
