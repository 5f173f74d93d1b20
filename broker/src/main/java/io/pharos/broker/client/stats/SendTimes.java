package io.pharos.broker.client.stats;

import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.RemotingObserver;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Measures send latency, from reading a request to its response. Thread-safe; recording never blocks.
 *
 * <p>The distribution is that of the last full minute. Source of its buckets: Apache RocketMQ's {@code
 * StoreStatsService}.
 */
public final class SendTimes implements RemotingObserver {
    private static final int DIGITS = 2;
    private static final long MAX_MICROS = TimeUnit.HOURS.toMicros(1);
    private static final double MICROS = 1_000;

    private static final String[] BUCKETS = {
        "<=0ms",
        "0~10ms",
        "10~50ms",
        "50~100ms",
        "100~200ms",
        "200~500ms",
        "500ms~1s",
        "1~2s",
        "2~3s",
        "3~4s",
        "4~5s",
        "5~10s",
        "10s~"
    };

    /** The upper bound of each bucket in milliseconds; the last bucket has none. */
    private static final long[] BUCKET_ENDS = {1, 10, 50, 100, 200, 500, 1_000, 2_000, 3_000, 4_000, 5_000, 10_000};

    private final Recorder recorder = new Recorder(MAX_MICROS, DIGITS);
    private final LongAdder failed = new LongAdder();
    private volatile Histogram minute = recorder.getIntervalHistogram();
    private volatile long longestMicros;

    /** Records a send. Other requests are ignored. */
    @Override
    public void answered(int code, int result, boolean oneWay, long nanos) {
        if (code != SendMessage.LONG.code() && code != SendMessage.SHORT.code() && code != SendMessage.BATCH.code()) {
            return;
        }
        if (result == ResponseCode.SUCCESS || result == ResponseCode.FLUSH_DISK_TIMEOUT) {
            recorder.recordValue(Math.min(MAX_MICROS, TimeUnit.NANOSECONDS.toMicros(nanos)));
        } else {
            failed.increment();
        }
    }

    /** Starts the next minute. */
    void rotate() {
        Histogram last = recorder.getIntervalHistogram();
        longestMicros = Math.max(longestMicros, last.getMaxValue());
        minute = last;
    }

    /** The number of rejected sends. */
    public long failed() {
        return failed.sum();
    }

    /** The highest latency in milliseconds from startup to the last full minute. */
    public long longestMillis() {
        return TimeUnit.MICROSECONDS.toMillis(longestMicros);
    }

    /**
     * Returns a latency percentile.
     *
     * @param percent the percentile
     * @return milliseconds; 0 if there was no request
     */
    public double millis(double percent) {
        Histogram last = minute;
        return last.getTotalCount() == 0 ? 0 : last.getValueAtPercentile(percent) / MICROS;
    }

    /** Formats the latency distribution as Apache RocketMQ does: {@code [<=0ms]:5 [0~10ms]:2 ...}. */
    public String spread() {
        Histogram last = minute;
        StringBuilder text = new StringBuilder();
        long start = 0;
        for (int i = 0; i < BUCKETS.length; i++) {
            long end = i < BUCKET_ENDS.length ? TimeUnit.MILLISECONDS.toMicros(BUCKET_ENDS[i]) : MAX_MICROS + 1;
            long count = last.getTotalCount() == 0 ? 0 : last.getCountBetweenValues(start, end - 1);
            text.append('[').append(BUCKETS[i]).append("]:").append(count).append(' ');
            start = end;
        }
        return text.toString();
    }
}
