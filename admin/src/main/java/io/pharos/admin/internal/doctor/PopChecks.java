package io.pharos.admin.internal.doctor;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.group.GroupFinding;
import io.pharos.admin.internal.group.PopMembers;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Checks the groups that pop from one broker. */
final class PopChecks {
    private PopChecks() {}

    /** {@code online} are the groups with members at this master, whose progress {@link GroupChecks} checks. */
    static List<Finding> examine(BrokerClient broker, Set<String> online) {
        List<Finding> findings = new ArrayList<>();
        PopMembers.read(broker.client(), broker.ref().address()).ifPresent(answer -> {
            answer.unordered()
                    .forEach(read -> findings.add(
                            new Finding(Finding.Check.UNORDERED_GROUP, read.group(), read.problem(), read.remedy())));
            List<String> others = answer.activeGroups().stream()
                    .filter(group -> !online.contains(group))
                    .sorted()
                    .toList();
            broker.client()
                    .map(others, group -> GroupFinding.read(broker, group, null))
                    .forEach((group, stalls) ->
                            stalls.forEach(stall -> findings.add(GroupChecks.reported(broker, group, stall))));
        });
        return findings;
    }
}
