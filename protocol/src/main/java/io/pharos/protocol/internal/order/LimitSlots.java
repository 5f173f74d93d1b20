package io.pharos.protocol.internal.order;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * LIMIT_SLOTS (31296): tells a master which queues of a topic are about to close, so that the masters move the keys away first.
 * An extension.
 *
 * <p>Responses: 0. A limit ends when its queues have closed, or 30 s after the last request.
 *
 * @param limits {@link Limits} as JSON
 */
public record LimitSlots(String topic, String limits) implements HeaderRequest {
    public static final RequestSpec<LimitSlots> SPEC = HeaderMapper.spec(31_296, "LIMIT_SLOTS", LimitSlots.class);

    /** What a command is doing. Keys begin to gather only for a command. */
    public enum Intent {
        NONE,
        CHANGE,

        /** The group that leaves will return. */
        RESTART
    }

    /**
     * What a command asks of the placement.
     *
     * @param queues the most queues that each of these broker groups may have keys in
     * @param lost the groups whose keys move without order if they do not respond
     * @param unifies whether all producers are to use one formula
     * @param planned the groups that are in no hurry to lose their keys, so that a {@link Detour} may lead through them
     * @param intent null from {@code PharosAdmin} of Pharos 1.4, which means a change
     */
    public record Limits(
            Map<String, Integer> queues,
            List<String> lost,
            boolean unifies,
            List<String> planned,
            @Nullable Intent intent) {
        public static final Limits NONE = new Limits(Map.of(), List.of(), false, List.of(), Intent.NONE);

        /** Ends an earlier limit. */
        public static final int UNLIMITED = Integer.MAX_VALUE;

        public Limits(Map<String, Integer> queues, List<String> lost, boolean unifies) {
            this(queues, lost, unifies, List.of(), Intent.CHANGE);
        }

        /** No keys for a group that is drained or restarted. */
        public static Limits plannedLeave(String broker, Intent intent) {
            return new Limits(Map.of(broker, 0), List.of(), false, List.of(broker), intent);
        }

        /** The same number of queues for some groups. */
        public static Limits of(Collection<String> brokers, int queues) {
            return new Limits(
                    brokers.stream().distinct().collect(Collectors.toMap(name -> name, name -> queues)),
                    List.of(),
                    false);
        }

        /** No keys for groups that may never respond again. */
        public static Limits withoutOrder(Collection<String> brokers) {
            return new Limits(of(brokers, 0).queues, List.copyOf(brokers), false);
        }

        public int queuesOf(String broker) {
            return queues.getOrDefault(broker, UNLIMITED);
        }

        /** Whether slots keep within the limits. */
        public boolean admit(Slots slots) {
            return slots.runs().stream().allMatch(run -> run.count() <= queuesOf(run.broker()));
        }
    }

    public static LimitSlots of(String topic, Limits limits) {
        return new LimitSlots(topic, new String(JsonMapper.STRICT.encode(limits), UTF_8));
    }

    public Limits decodeLimits() {
        return JsonMapper.STRICT.decode("limits of slots", UTF_8.encode(limits), Limits.class);
    }
}
