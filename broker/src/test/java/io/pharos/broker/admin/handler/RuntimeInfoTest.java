package io.pharos.broker.admin.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.route.KvTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuntimeInfoTest {
    /**
     * The keys that {@code clusterList} of 4.9.7 and 5.5.0, the dashboard and the exporter read. They fail if one is
     * missing.
     */
    private static final List<String> READ = List.of(
            "brokerActive",
            "putTps",
            "getFoundTps",
            "getMissTps",
            "getTotalTps",
            "getTransferredTps",
            "getTransferedTps",
            "sendThreadPoolQueueSize",
            "pullThreadPoolQueueSize",
            "ackThreadPoolQueueSize",
            "queryThreadPoolQueueSize",
            "sendThreadPoolQueueCapacity",
            "pullThreadPoolQueueCapacity",
            "queryThreadPoolQueueCapacity",
            "sendThreadPoolQueueHeadWaitTimeMills",
            "pullThreadPoolQueueHeadWaitTimeMills",
            "queryThreadPoolQueueHeadWaitTimeMills",
            "pageCacheLockTimeMills",
            "earliestMessageTimeStamp",
            "commitLogDiskRatio",
            "consumeQueueDiskRatio",
            "commitLogDirCapacity",
            "commitLogMinOffset",
            "commitLogMaxOffset",
            "timerReadBehind",
            "timerOffsetBehind",
            "timerCongestNum",
            "timerEnqueueTps",
            "timerDequeueTps",
            "brokerVersion",
            "brokerVersionDesc",
            "bootTimestamp",
            "runtime",
            "startAcceptSendRequestTimeStamp",
            "putMessageEntireTimeMax",
            "putMessageTimesTotal",
            "putMessageFailedTimes",
            "putMessageSizeTotal",
            "putMessageAverageSize",
            "putMessageDistributeTime",
            "getMessageEntireTimeMax",
            "putLatency99",
            "putLatency999",
            "dispatchMaxBuffer",
            "dispatchBehindBytes",
            "remainTransientStoreBufferNumbs",
            "remainHowManyDataToFlush",
            "msgPutTotalTodayNow",
            "msgPutTotalTodayMorning",
            "msgPutTotalYesterdayMorning",
            "msgGetTotalTodayNow",
            "msgGetTotalTodayMorning",
            "msgGetTotalYesterdayMorning",
            "scheduleMessageOffset_1");

    @TempDir
    private Path folder;

    private AdminFixture broker;

    @BeforeEach
    void open() throws IOException {
        broker = new AdminFixture(folder);
        broker.statistics.start(broker.scheduler);
    }

    @AfterEach
    void close() {
        broker.close();
    }

    private Map<String, String> read() {
        return KvTable.decode(broker.call(new GetBrokerRuntimeInfo()).body()).table();
    }

    @Test
    void allKeysThatToolsReadExistFromStartup() {
        Map<String, String> table = read();

        assertThat(table).containsKeys(READ.toArray(new String[0]));
        assertThat(table)
                .containsEntry("putTps", "0.0 0.0 0.0")
                .containsEntry("earliestMessageTimeStamp", "-1")
                .containsEntry("queryThreadPoolQueueCapacity", "77")
                .containsEntry("scheduleMessageOffset_1", "5,7")
                .containsEntry("brokerVersion", "513")
                .containsEntry("brokerVersionDesc", "V5_5_0")
                .containsEntry("runtime", "[ 0 days, 0 hours, 0 minutes, 0 seconds ]")
                .containsEntry(
                        "putMessageDistributeTime",
                        "[<=0ms]:0 [0~10ms]:0 [10~50ms]:0 [50~100ms]:0 [100~200ms]:0 [200~500ms]:0 [500ms~1s]:0"
                                + " [1~2s]:0 [2~3s]:0 [3~4s]:0 [4~5s]:0 [5~10s]:0 [10s~]:0 ");
        assertThat(table.get("commitLogDirCapacity"))
                .matches("Total : [0-9.]+ [KMGTPE]?i?B, Free : [0-9.]+ [KMGTPE]?i?B\\.");
        assertThat(Double.parseDouble(String.valueOf(table.get("commitLogDiskRatio"))))
                .isBetween(0.0, 1.0);
    }

    @Test
    void countersReflectTheTraffic() {
        broker.send("T", 0, "hello", "a");
        broker.statistics.stored("T", 0, 20, 400);
        broker.statistics.given("g", "T", 0, 10, 1);
        broker.statistics.looked(true, 7_000_000);
        broker.statistics.looked(false, 1_000_000);
        broker.scheduler.advance(Duration.ofSeconds(10));
        broker.statistics.stored("T", 0, 40, 200);
        broker.scheduler.advance(Duration.ofSeconds(10));

        assertThat(read())
                .containsEntry("putTps", "4.0 3.0 3.0")
                .containsEntry("getTransferredTps", "0.0 0.5 0.5")
                .containsEntry("getTransferedTps", "0.0 0.5 0.5")
                .containsEntry("getFoundTps", "0.0 0.05 0.05")
                .containsEntry("getTotalTps", "0.0 0.1 0.1")
                .containsEntry("getMessageEntireTimeMax", "7")
                .containsEntry("putMessageTimesTotal", "60")
                .containsEntry("putMessageSizeTotal", "600")
                .containsEntry("putMessageAverageSize", "10.0")
                .containsEntry("msgPutTotalTodayNow", "60")
                .containsEntry("commitLogMaxOffset", Long.toString(broker.store.logEnd()))
                .containsEntry("earliestMessageTimeStamp", Long.toString(broker.store.earliestTime()))
                .containsEntry("runtime", "[ 0 days, 0 hours, 0 minutes, 20 seconds ]");
    }

    @Test
    void sendLatenciesAreThoseOfTheLastFullMinute() {
        for (int i = 0; i < 98; i++) {
            broker.statistics.sendTimes().answered(310, 0, false, 500_000);
        }
        broker.statistics.sendTimes().answered(10, 10, false, 20_000_000);
        broker.statistics.sendTimes().answered(320, 0, false, 3_500_000_000L);
        broker.statistics.sendTimes().answered(310, 16, false, 1);
        broker.statistics.sendTimes().answered(11, 0, false, 1);
        broker.scheduler.advance(Duration.ofMinutes(1));

        Map<String, String> table = read();

        assertThat(table)
                .containsEntry("putMessageFailedTimes", "1")
                .containsEntry(
                        "putMessageDistributeTime",
                        "[<=0ms]:98 [0~10ms]:0 [10~50ms]:1 [50~100ms]:0 [100~200ms]:0 [200~500ms]:0 [500ms~1s]:0"
                                + " [1~2s]:0 [2~3s]:0 [3~4s]:1 [4~5s]:0 [5~10s]:0 [10s~]:0 ");
        assertThat(Double.parseDouble(String.valueOf(table.get("putLatency99"))))
                .isBetween(19.8, 20.3);
        assertThat(Double.parseDouble(String.valueOf(table.get("putLatency999"))))
                .isBetween(3_460.0, 3_540.0);
        assertThat(Long.parseLong(String.valueOf(table.get("putMessageEntireTimeMax"))))
                .isBetween(3_460L, 3_540L);
        broker.scheduler.advance(Duration.ofMinutes(1));
        assertThat(read()).containsEntry("putLatency99", "0.00");
    }

    @Test
    void dailyTotalsRollOverAtMidnight() {
        broker.statistics.stored("T", 0, 5, 1);
        broker.statistics.stored("BenchmarkTest", 0, 100, 1);
        broker.scheduler.advance(Duration.ofDays(1));
        broker.statistics.stored("T", 0, 6, 1);
        broker.scheduler.advance(Duration.ofDays(1));
        broker.statistics.stored("T", 0, 7, 1);

        assertThat(read())
                .containsEntry("msgPutTotalYesterdayMorning", "5")
                .containsEntry("msgPutTotalTodayMorning", "11")
                .containsEntry("msgPutTotalTodayNow", "18")
                .containsEntry("runtime", "[ 2 days, 0 hours, 0 minutes, 0 seconds ]");
    }

    @ParameterizedTest
    @CsvSource({"0, 0 B", "1023, 1023 B", "1024, 1.0 KiB", "1048576, 1.0 MiB", "5905580032, 5.5 GiB"})
    void sizesAreFormattedAsInApacheRocketMq(long bytes, String text) {
        assertThat(RuntimeInfo.bytes(bytes)).isEqualTo(text);
    }
}
