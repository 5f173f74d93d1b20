package io.pharos.broker.admin.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.client.stats.Statistics;
import io.pharos.protocol.broker.ViewBrokerStatsData;
import io.pharos.testkit.ManualScheduler;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StatsHandlersTest {

    @AutoClose
    private OffsetFixture broker;

    @Test
    void statsUseApacheRocketMqFormatAndUnknownOnesAreRejected(@TempDir Path folder) throws Exception {
        broker = new OffsetFixture(folder);
        ManualScheduler scheduler = new ManualScheduler(broker.clock);
        Statistics statistics = broker.statistics;
        statistics.start(scheduler);
        statistics.stored("T", 0, 4, 100);
        scheduler.advance(Duration.ofSeconds(10));

        assertThat(OffsetFixture.text(broker.call(new ViewBrokerStatsData("TOPIC_PUT_NUMS", "T"))))
                .isEqualTo("{\"statsDay\":{\"avgpt\":0.0,\"sum\":0,\"tps\":0.0},"
                        + "\"statsHour\":{\"avgpt\":0.0,\"sum\":0,\"tps\":0.0},"
                        + "\"statsMinute\":{\"avgpt\":4.0,\"sum\":4,\"tps\":0.4}}");
        OffsetFixture.assertRefused(
                broker.call(new ViewBrokerStatsData("TOPIC_PUT_NUMS", "U\n")),
                1,
                "The stats <TOPIC_PUT_NUMS> <U?> not exist");
    }
}
