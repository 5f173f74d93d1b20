package io.pharos.nameserver.route;

import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.QueueMapping;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A broker group as stored in the route snapshot.
 *
 * @param cluster the cluster name
 * @param brokerName the name of the broker group
 * @param zone null for none
 * @param enableActingMaster as registered
 * @param members all marked as restored
 * @param queues by topic
 * @param mappings static mappings by topic
 */
record RestoredGroup(
        String cluster,
        String brokerName,
        @Nullable String zone,
        boolean enableActingMaster,
        List<RouteMember> members,
        Map<String, QueueData> queues,
        Map<String, QueueMapping> mappings) {
    /** The maps are not copied. The snapshot stores the zone and the acting master flag once for all members. */
    RestoredGroup {
        members = members.stream()
                .map(member -> new RouteMember(
                        member.id(),
                        member.address(),
                        member.haServerAddress(),
                        member.filterServers(),
                        zone,
                        enableActingMaster,
                        true))
                .toList();
    }
}
