package io.pharos.console.api;

import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.json.ResultJson;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.GetLosses;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the console adds to the descriptions of groups.
 *
 * @param atRisk by group, the backlogs that a broker will soon delete, the most urgent first
 */
record GroupFacts(Inventory inventory, Map<String, List<GetLosses.Backlog>> atRisk) {

    /** Leaves out the brokers that fail, which the descriptions name anyway. */
    static Map<String, List<GetLosses.Backlog>> readRisks(AdminClient client) {
        return Survey.of(
                        client,
                        Scope.ALL,
                        broker -> client.find(
                                        broker.ref().address(),
                                        new GetLosses(),
                                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                                        GetLosses.Answer::decode)
                                .orElse(GetLosses.Answer.NONE))
                .value()
                .values()
                .stream()
                .flatMap(losses -> losses.backlogs().stream())
                .sorted(Comparator.comparingLong(GetLosses.Backlog::leftMillis))
                .collect(Collectors.groupingBy(GetLosses.Backlog::group));
    }

    /** A description's JSON fields with {@code deadLetters} and {@code atRisk}. */
    Map<String, @Nullable Object> addTo(Record description, String group) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>(ResultJson.components(description));
        fields.put("deadLetters", inventory.lettersOf(group));
        fields.put("atRisk", atRisk.getOrDefault(group, List.of()));
        return fields;
    }

    /** None if they are unknown. */
    Inventory.Letters letters(String group) {
        return requireNonNullElse(inventory.lettersOf(group), Inventory.Letters.NONE);
    }

    boolean needsAttention(String group) {
        return letters(group).growing() || atRisk.containsKey(group);
    }
}
