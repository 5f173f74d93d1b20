package io.pharos.broker.replication.stream;

import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.GroupTable;
import io.pharos.protocol.broker.TopicTable;
import io.pharos.protocol.route.DataVersion;
import java.io.IOException;
import java.util.List;

/**
 * Keeps a slave's topics and groups equal to those of an Apache RocketMQ master. The slave's tables change too: a log that
 * Pharos wrote before a hand-back has outdated state records. Used by one thread.
 */
final class ApacheTableSync {
    private final Topics topics;
    private final Groups groups;

    // The master's version and the slave's, after the last copy.
    private List<DataVersion> topicVersions = List.of();
    private List<DataVersion> groupVersions = List.of();

    ApacheTableSync(Topics topics, Groups groups) {
        this.topics = topics;
        this.groups = groups;
    }

    void adopt(TopicTable masters) throws IOException {
        if (!versionsWith(masters).equals(topicVersions)) {
            topics.adopt(masters);
            topicVersions = versionsWith(masters);
        }
    }

    void adopt(GroupTable masters) throws IOException {
        if (!versionsWith(masters).equals(groupVersions)) {
            groups.adopt(masters);
            groupVersions = versionsWith(masters);
        }
    }

    private List<DataVersion> versionsWith(TopicTable masters) {
        return List.of(masters.dataVersion(), topics.table().dataVersion());
    }

    private List<DataVersion> versionsWith(GroupTable masters) {
        return List.of(masters.dataVersion(), groups.table().dataVersion());
    }
}
