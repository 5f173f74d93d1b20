package io.pharos.broker.admin.handler;

import io.pharos.base.Clock;
import io.pharos.broker.client.stats.Days;
import io.pharos.broker.client.stats.SendTimes;
import io.pharos.broker.client.stats.Statistics;
import io.pharos.broker.client.stats.Throughput;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.route.KvTable;
import io.pharos.remoting.WorkerPool;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker's runtime information, with the names and formats that {@code mqadmin brokerStatus}, {@code clusterList},
 * dashboards and exporters read. Thread-safe.
 *
 * <p>Source: {@code AdminBrokerProcessor.prepareRuntimeInfo}, {@code DefaultMessageStore} and {@code StoreStatsService}
 * of Apache RocketMQ 5.5.0 and 4.9.7. Only 4.9 tools read {@code getTransferedTps} and {@code brokerVersion}.
 * Components that Pharos lacks report 0: the timer wheel, and the request queues for sends and pulls, which are served
 * as they arrive. Only admin requests are queued, so all capacities are that queue's.
 */
final class RuntimeInfo {
    private static final Logger LOG = LoggerFactory.getLogger(RuntimeInfo.class);
    private static final String[] LANES = {"send", "pull", "litePull", "ack"};
    private static final int UNIT = 1024;

    private final Statistics statistics;
    private final MessageStore store;
    private final WorkerPool admin;
    private final Supplier<Map<Integer, String>> delays;
    private final Clock clock;
    private final long bootMillis;
    private final long bootNanos;

    /**
     * Must be created when the broker starts, because it records the boot time.
     *
     * @param admin the pool that runs admin requests
     * @param delays by level, the offset of the next delayed message and the end of the queue, separated by a comma
     */
    RuntimeInfo(
            Statistics statistics,
            MessageStore store,
            WorkerPool admin,
            Supplier<Map<Integer, String>> delays,
            Clock clock) {
        this.statistics = statistics;
        this.store = store;
        this.admin = admin;
        this.delays = delays;
        this.clock = clock;
        bootMillis = clock.wallMillis();
        bootNanos = clock.monotonicNanos();
    }

    /** Returns all current values. */
    KvTable read() {
        SortedMap<String, String> table = new TreeMap<>();
        addBrokerInfo(table);
        addThroughput(table, statistics.throughput());
        addSendTimes(table, statistics.sendTimes());
        addDiskInfo(table);
        addRequestQueues(table);
        delays.get().forEach((level, offsets) -> table.put("scheduleMessageOffset_" + level, offsets));
        return new KvTable(table);
    }

    private void addBrokerInfo(SortedMap<String, String> table) {
        Duration up = Duration.ofNanos(clock.monotonicNanos() - bootNanos);
        table.put("bootTimestamp", Long.toString(bootMillis));
        table.put(
                "runtime",
                "[ " + up.toDays() + " days, " + up.toHoursPart() + " hours, " + up.toMinutesPart() + " minutes, "
                        + up.toSecondsPart() + " seconds ]");
        table.put("brokerActive", "true");
        table.put("brokerVersion", Integer.toString(Command.VERSION));
        table.put("brokerVersionDesc", "V5_5_0");
        table.put("startAcceptSendRequestTimeStamp", "0");
    }

    private static void addThroughput(SortedMap<String, String> table, Throughput throughput) {
        long put = throughput.put().total();
        long bytes = throughput.putBytes().total();
        table.put("putMessageTimesTotal", Long.toString(put));
        table.put("putMessageSizeTotal", Long.toString(bytes));
        table.put("putMessageAverageSize", Double.toString(put == 0 ? 0 : (double) bytes / put));
        table.put("getMessageEntireTimeMax", Long.toString(throughput.longestLookMillis()));
        table.put("putTps", rates(throughput.put().perSecond()));
        double[] found = throughput.found().perSecond();
        double[] missed = throughput.missed().perSecond();
        double[] reads = new double[found.length];
        Arrays.setAll(reads, i -> found[i] + missed[i]);
        table.put("getFoundTps", rates(found));
        table.put("getMissTps", rates(missed));
        table.put("getTotalTps", rates(reads));
        String delivered = rates(throughput.given().perSecond());
        table.put("getTransferredTps", delivered);
        table.put("getTransferedTps", delivered);
        days(table, "msgPutTotal", throughput.putDays());
        days(table, "msgGetTotal", throughput.givenDays());
    }

    private static void days(SortedMap<String, String> table, String name, Days days) {
        table.put(name + "TodayNow", Long.toString(days.now()));
        table.put(name + "TodayMorning", Long.toString(days.todayMorning()));
        table.put(name + "YesterdayMorning", Long.toString(days.yesterdayMorning()));
    }

    private static String rates(double[] rates) {
        return Arrays.stream(rates).mapToObj(Double::toString).collect(Collectors.joining(" "));
    }

    private static void addSendTimes(SortedMap<String, String> table, SendTimes times) {
        table.put("putMessageFailedTimes", Long.toString(times.failed()));
        table.put("putMessageEntireTimeMax", Long.toString(times.longestMillis()));
        table.put("putMessageDistributeTime", times.spread());
        table.put("putLatency99", String.format(Locale.ROOT, "%.2f", times.millis(99)));
        table.put("putLatency999", String.format(Locale.ROOT, "%.2f", times.millis(99.9)));
    }

    private void addDiskInfo(SortedMap<String, String> table) {
        Path log = store.settings().commitLog();
        Path root = store.settings().root();
        String logUse = diskUsage(log);
        table.put("commitLogDiskRatio", logUse);
        table.put("commitLogDiskRatio_" + log, logUse);
        table.put("consumeQueueDiskRatio", diskUsage(root));
        table.put("commitLogDirCapacity", capacity(root));
        table.put("commitLogMinOffset", Long.toString(store.logStart()));
        table.put("commitLogMaxOffset", Long.toString(store.logEnd()));
        table.put("remainHowManyDataToFlush", bytes(Math.max(0, store.logEnd() - store.flushedTo())));
        table.put("remainTransientStoreBufferNumbs", Integer.toString(Integer.MAX_VALUE));
        table.put("earliestMessageTimeStamp", Long.toString(store.earliestTime()));
        table.put("pageCacheLockTimeMills", Long.toString(store.appendingMillis()));
        // A message is in its queue as soon as it is stored. At most, consumers wait for the flush.
        table.put("dispatchBehindBytes", Long.toString(Math.max(0, store.logEnd() - store.readableTo())));
        table.put("dispatchMaxBuffer", "0");
    }

    private void addRequestQueues(SortedMap<String, String> table) {
        String capacity = Integer.toString(admin.capacity());
        for (String lane : LANES) {
            table.put(lane + "ThreadPoolQueueSize", "0");
            table.put(lane + "ThreadPoolQueueHeadWaitTimeMills", "0");
            table.put(lane + "ThreadPoolQueueCapacity", capacity);
        }
        table.put("queryThreadPoolQueueSize", Integer.toString(admin.backlog()));
        table.put("queryThreadPoolQueueHeadWaitTimeMills", Long.toString(admin.waitingMillis()));
        table.put("queryThreadPoolQueueCapacity", capacity);
        table.put("EndTransactionQueueSize", "0");
        table.put("EndTransactionThreadPoolQueueCapacity", capacity);
        table.put("timerReadBehind", "0");
        table.put("timerOffsetBehind", "0");
        table.put("timerCongestNum", "0");
        table.put("timerEnqueueTps", "0.0");
        table.put("timerDequeueTps", "0.0");
    }

    /** The used fraction of the disk space that this process may use, rounded up to hundredths. */
    private static String diskUsage(Path directory) {
        try {
            FileStore disk = Files.getFileStore(directory);
            long used = disk.getTotalSpace() - disk.getUnallocatedSpace();
            long all = used + disk.getUsableSpace();
            return Double.toString(all <= 0 ? -1 : Math.ceil(used * 100.0 / all) / 100);
        } catch (IOException unreadable) {
            LOG.warn("disk use not known folder=[{}]", directory, unreadable);
            return "-1.0";
        }
    }

    private static String capacity(Path directory) {
        long[] space = new long[2];
        try {
            FileStore disk = Files.getFileStore(directory);
            space[0] = disk.getTotalSpace();
            space[1] = disk.getUnallocatedSpace();
        } catch (IOException unreadable) {
            LOG.warn("disk capacity not known folder=[{}]", directory, unreadable);
        }
        return "Total : " + bytes(space[0]) + ", Free : " + bytes(space[1]) + ".";
    }

    /** Formats a size as Apache RocketMQ does: {@code 12 B}, {@code 3.4 KiB}. */
    static String bytes(long bytes) {
        if (bytes < UNIT) {
            return bytes + " B";
        }
        int power = 0;
        double size = bytes;
        while (size >= UNIT) {
            size /= UNIT;
            power++;
        }
        return String.format(Locale.ROOT, "%.1f %siB", size, "KMGTPE".charAt(power - 1));
    }
}
