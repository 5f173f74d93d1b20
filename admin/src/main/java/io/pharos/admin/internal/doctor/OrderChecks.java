package io.pharos.admin.internal.doctor;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.group.PopMembers;
import java.util.List;

/** Finds the groups that read an ordered topic of one broker without order. */
final class OrderChecks {
    private OrderChecks() {}

    static List<Finding> examine(BrokerClient broker) {
        return PopMembers.read(broker.client(), broker.ref().address()).stream()
                .flatMap(answer -> answer.unordered().stream())
                .map(read -> new Finding(Finding.Check.UNORDERED_GROUP, read.group(), read.problem(), read.remedy()))
                .toList();
    }
}
