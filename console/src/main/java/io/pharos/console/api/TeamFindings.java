package io.pharos.console.api;

import io.pharos.admin.internal.doctor.Finding;
import io.pharos.admin.internal.doctor.Finding.Check;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.console.history.RateHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The findings for a user without a right on the cluster. The checks need that right, so they run with the console's
 * credential, and the user gets the findings about its own groups and topics.
 */
record TeamFindings(ClusterReads ofConsole, RateHistory history) {
    /** These hide findings about groups, and their texts are not for a team. */
    private static final Set<Check> GAPS =
            Set.of(Check.NOT_CHECKED, Check.UNREACHABLE, Check.GROUP_DOWN, Check.NO_MASTER);

    List<Finding> of(ClusterReads team) {
        if (history.isDenied()) {
            return List.of(notChecked("the console's own credential may not read the cluster"));
        }
        Set<String> groups = Set.copyOf(team.groupNames.get().value());
        Set<String> topics = team.userTopics.get().value().stream()
                .map(TopicAdmin.Summary::name)
                .collect(Collectors.toSet());
        List<Finding> all = ofConsole.findings.get();
        List<Finding> own = new ArrayList<>(all.stream()
                .filter(finding -> finding.group() != null
                        ? groups.contains(finding.group())
                        : finding.topic() != null && topics.contains(finding.topic()))
                .toList());
        if (all.stream().anyMatch(finding -> GAPS.contains(finding.check()))) {
            own.add(notChecked("a server is down, or could not be checked"));
        }
        return own;
    }

    private static Finding notChecked(String problem) {
        return new Finding(Check.NOT_CHECKED, "cluster", problem, "ask the cluster's operator");
    }
}
