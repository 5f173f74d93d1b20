package io.pharos.broker.replication.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.FileOps;
import io.pharos.broker.MasterLog;
import io.pharos.broker.core.table.TableQuota;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.topic.TopicSettings;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.GroupTable;
import io.pharos.protocol.broker.TopicTable;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApacheTableSyncTest {
    @AutoClose
    private MasterLog log;

    private static TopicConfig topic(int queues) {
        return new TopicConfig("T", queues, queues, 6, 0, false, "SINGLE_TAG", Map.of());
    }

    @Test
    void unchangedTablesOfTheMasterReplaceLocalChanges(@TempDir Path directory) throws IOException {
        ManualClock clock = new ManualClock();
        TopicSettings settings = new TopicSettings("c", "b", false, 8, true, true, "", 18);
        record Opened(Topics topics, Groups groups) {}
        log = new MasterLog(directory.resolve("log"), clock);
        Opened opened = log.start(() -> new Opened(
                log.openTopics(directory.resolve("topics.json"), settings, FileOps.system(), TableQuota.UNLIMITED),
                log.openGroups(directory.resolve("groups.json"), false, FileOps.system())));
        Topics topics = opened.topics;
        Groups groups = opened.groups;
        TopicTable masterTopics =
                new TopicTable(DataVersion.NONE, new TreeMap<>(Map.of("T", topic(8))), new TreeMap<>());
        GroupTable masterGroups = new GroupTable(DataVersion.NONE, Map.of("g", GroupConfig.of("g")), Map.of());
        ApacheTableSync tables = new ApacheTableSync(topics, groups);
        tables.adopt(masterTopics);
        tables.adopt(masterGroups);
        topics.put(topic(4));
        groups.delete("g");

        tables.adopt(masterTopics);
        tables.adopt(masterGroups);

        assertThat(topics.find("T")).isEqualTo(topic(8));
        assertThat(groups.contains("g")).isTrue();

        DataVersion settled = topics.table().dataVersion();
        tables.adopt(masterTopics);
        assertThat(topics.table().dataVersion()).isEqualTo(settled);
    }
}
