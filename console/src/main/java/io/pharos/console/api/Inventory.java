package io.pharos.console.api;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.storage.GetInventory;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The sizes of topics and the pending dead letters of groups, summed over the brokers. Immutable. */
final class Inventory {
    /** As long as the alert PharosDeadLetters fires. */
    private static final Duration RECENT = Duration.ofMinutes(10);

    private final Map<String, Size> sizes = new HashMap<>();
    private final Map<String, Letters> letters = new HashMap<>();
    private final boolean hasAllBrokers;
    private final boolean hasAllSizes;

    record Size(long messages, long bytes) {
        static final Size EMPTY = new Size(0, 0);

        Size plus(Size other) {
            return new Size(messages + other.messages, bytes + other.bytes);
        }
    }

    /** {@code growing} is whether the newest is recent, by its broker's clock. The times are null without a letter. */
    record Letters(
            long pending,
            @Nullable Instant oldest,
            @Nullable Instant newest,
            boolean growing) {
        static final Letters NONE = new Letters(0, null, null, false);
    }

    Inventory(Collection<GetInventory.Answer> answers, boolean hasAllBrokers) {
        this.hasAllBrokers = hasAllBrokers;
        hasAllSizes = hasAllBrokers && answers.stream().allMatch(answer -> answer.topics() != null);
        Map<String, GetInventory.Letters> sums = new HashMap<>();
        Map<String, Boolean> growing = new HashMap<>();
        for (GetInventory.Answer answer : answers) {
            Optional.ofNullable(answer.topics())
                    .orElse(List.of())
                    .forEach(size -> sizes.merge(size.topic(), new Size(size.messages(), size.bytes()), Size::plus));
            for (GetInventory.Letters found : answer.groups()) {
                sums.merge(found.group(), found, Inventory::sum);
                growing.merge(
                        found.group(),
                        answer.nowMillis() - found.newestMillis() < RECENT.toMillis(),
                        Boolean::logicalOr);
            }
        }
        sums.forEach((group, sum) -> letters.put(
                group,
                new Letters(
                        sum.pending(),
                        Instant.ofEpochMilli(sum.oldestMillis()),
                        Instant.ofEpochMilli(sum.newestMillis()),
                        growing.getOrDefault(group, false))));
    }

    private static GetInventory.Letters sum(GetInventory.Letters first, GetInventory.Letters second) {
        return new GetInventory.Letters(
                first.group(),
                first.pending() + second.pending(),
                Math.min(first.oldestMillis(), second.oldestMillis()),
                Math.max(first.newestMillis(), second.newestMillis()));
    }

    static Inventory read(AdminClient client) {
        Survey<Optional<GetInventory.Answer>> found = Survey.of(
                        client,
                        Scope.ALL,
                        broker -> client.find(
                                broker.ref().address(),
                                new GetInventory(),
                                ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                                GetInventory.Answer::decode))
                .ignoringNameServers();
        List<GetInventory.Answer> answers =
                found.value().values().stream().flatMap(Optional::stream).toList();
        return new Inventory(
                answers,
                found.failures().isEmpty() && answers.size() == found.value().size());
    }

    /** A topic's JSON fields with {@code size}. */
    Map<String, @Nullable Object> withSize(Map<String, Object> topic, String name) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>(topic);
        fields.put("size", sizeOf(name));
        return fields;
    }

    /** Null unless every broker has reported it. */
    @Nullable
    Size sizeOf(String topic) {
        return hasAllSizes ? sizes.getOrDefault(topic, Size.EMPTY) : null;
    }

    /** Those of the brokers that have reported; null if these have none, and another one might. */
    @Nullable
    Letters lettersOf(String group) {
        return letters.getOrDefault(group, hasAllBrokers ? Letters.NONE : null);
    }
}
