package io.pharos.server;

import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.extension.ExtensionCodes;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;

/**
 * Request latencies by request code and result: {@code rocketmq_rpc_latency_milliseconds}. Recording takes no lock, and
 * allocates only for the first occurrence of a pair, because a route query takes only microseconds. Thread-safe.
 *
 * <p>Unsupported request codes share one row, and unlisted results share one column, so that no peer can make the table
 * grow.
 *
 * <p>Source of the name, the labels and the buckets from 1 ms: Apache RocketMQ 5.5.0's broker
 * ({@code RemotingMetricsManager}), which reports whole milliseconds.
 */
final class RequestLatencies implements Collector {
    private static final String NAME = "rocketmq_rpc_latency_milliseconds";
    private static final String HELP = "Milliseconds from reading a request to its response.";
    private static final int DENSE_CODES = 5_120;

    /** The codes that Pharos adds, see {@code docs/reference/protocol-extensions.md}. */
    private static final int FIRST_EXTENSION = 31_000;

    private static final int EXTENSIONS = 300;
    private static final int FIRST_POP_CODE = 200_050;
    private static final int POP_CODES = 102;
    private static final String OTHER = "other";

    /** The upper bounds: Apache RocketMQ's and more, because most requests here take less than its first bound. */
    private static final double[] BOUNDS_MILLIS = {
        0.01, 0.03, 0.1, 0.3, 1, 3, 5, 7, 10, 30, 100, 300, 1_000, 2_000, 3_000, Double.POSITIVE_INFINITY
    };

    private static final long[] BOUNDS_NANOS = nanos();
    private static final double NANOS_PER_MILLI = 1e6;

    private static final int[] RESULTS = {
        ResponseCode.SUCCESS,
        ResponseCode.SYSTEM_ERROR,
        ResponseCode.SYSTEM_BUSY,
        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
        ResponseCode.NO_PERMISSION,
        ResponseCode.TOPIC_NOT_EXIST,
        ResponseCode.QUERY_NOT_FOUND,
        ResponseCode.PULL_NOT_FOUND,
        ResponseCode.PULL_RETRY_IMMEDIATELY,
        ResponseCode.PULL_OFFSET_MOVED,
        ResponseCode.MESSAGE_ILLEGAL,
        ResponseCode.FLUSH_DISK_TIMEOUT,
        ResponseCode.SERVICE_NOT_AVAILABLE,
        ResponseCode.SUBSCRIPTION_NOT_EXIST,
        ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
        PopCodes.NO_MESSAGE,
        PopCodes.POLLING_FULL,
        PopCodes.POLLING_TIMEOUT,
        ResponseCode.GO_AWAY,
        ExtensionCodes.ROUTE_UNCHANGED
    };

    private static final String[] RESULT_NAMES = {
        "success",
        "system_error",
        "system_busy",
        "request_code_not_supported",
        "no_permission",
        "topic_not_exist",
        "query_not_found",
        "pull_not_found",
        "pull_retry_immediately",
        "pull_offset_moved",
        "message_illegal",
        "flush_disk_timeout",
        "service_not_available",
        "subscription_not_exist",
        "subscription_group_not_exist",
        "no_message",
        "polling_full",
        "polling_timeout",
        "go_away",
        "route_unchanged",
        OTHER
    };

    private static final int COLUMNS = 2 * RESULT_NAMES.length;

    private final Labels node;
    private final String[] codes;
    private final short[] rows = new short[DENSE_CODES + EXTENSIONS + POP_CODES];
    private final AtomicReferenceArray<Cell> cells;

    /**
     * Creates an empty histogram.
     *
     * @param node labels that identify the server
     * @param known the requests that this server handles
     */
    RequestLatencies(Labels node, List<RequestSpec<?>> known) {
        this.node = node;
        codes = new String[known.size() + 1];
        codes[0] = OTHER;
        for (int i = 0; i < known.size(); i++) {
            int slot = slot(known.get(i).code());
            if (slot < 0) {
                throw new IllegalArgumentException(
                        "a request code out of all ranges: " + known.get(i).code());
            }
            codes[i + 1] = known.get(i).name().toLowerCase(Locale.ROOT);
            rows[slot] = (short) (i + 1);
        }
        cells = new AtomicReferenceArray<>(codes.length * COLUMNS);
    }

    /** Records one request. */
    void add(int code, int result, boolean oneWay, long nanos) {
        int slot = slot(code);
        int row = slot < 0 ? 0 : rows[slot];
        int index = row * COLUMNS + 2 * column(result) + (oneWay ? 1 : 0);
        Cell cell = cells.get(index);
        if (cell == null) {
            cells.compareAndSet(index, null, new Cell());
            cell = cells.get(index);
        }
        cell.add(nanos);
    }

    @Override
    public HistogramSnapshot collect() {
        HistogramSnapshot.Builder snapshot =
                HistogramSnapshot.builder().name(NAME).help(HELP);
        for (int i = 0; i < cells.length(); i++) {
            Cell cell = cells.get(i);
            if (cell != null) {
                snapshot.dataPoint(cell.snapshot(labels(i)));
            }
        }
        return snapshot.build();
    }

    private Labels labels(int index) {
        int column = index % COLUMNS;
        return Labels.of(
                        "protocol_type",
                        "remoting",
                        "request_code",
                        codes[index / COLUMNS],
                        "response_code",
                        RESULT_NAMES[column / 2],
                        "is_long_polling",
                        "false",
                        "result",
                        column % 2 == 1 ? "oneway" : "success")
                .merge(node);
    }

    /** The index of a code in the row table; -1 if it has none. */
    private static int slot(int code) {
        if (code >= FIRST_POP_CODE && code < FIRST_POP_CODE + POP_CODES) {
            return DENSE_CODES + EXTENSIONS + code - FIRST_POP_CODE;
        }
        if (code >= 0 && code < DENSE_CODES) {
            return code;
        }
        int extension = code - FIRST_EXTENSION;
        return extension >= 0 && extension < EXTENSIONS ? DENSE_CODES + extension : -1;
    }

    private static int column(int result) {
        for (int i = 0; i < RESULTS.length; i++) {
            if (RESULTS[i] == result) {
                return i;
            }
        }
        return RESULTS.length;
    }

    private static long[] nanos() {
        long[] nanos = new long[BOUNDS_MILLIS.length - 1];
        for (int i = 0; i < nanos.length; i++) {
            nanos[i] = Math.round(BOUNDS_MILLIS[i] * NANOS_PER_MILLI);
        }
        return nanos;
    }

    /** The requests of one code and result. */
    private static final class Cell {
        private final LongAdder[] counts = new LongAdder[BOUNDS_MILLIS.length];
        private final LongAdder sumNanos = new LongAdder();

        Cell() {
            for (int i = 0; i < counts.length; i++) {
                counts[i] = new LongAdder();
            }
        }

        void add(long nanos) {
            int bucket = 0;
            while (bucket < BOUNDS_NANOS.length && nanos > BOUNDS_NANOS[bucket]) {
                bucket++;
            }
            counts[bucket].increment();
            sumNanos.add(nanos);
        }

        HistogramDataPointSnapshot snapshot(Labels labels) {
            long[] buckets = new long[counts.length];
            for (int i = 0; i < buckets.length; i++) {
                buckets[i] = counts[i].sum();
            }
            return HistogramDataPointSnapshot.builder()
                    .labels(labels)
                    .classicHistogramBuckets(ClassicHistogramBuckets.of(BOUNDS_MILLIS, buckets))
                    .sum(sumNanos.sum() / NANOS_PER_MILLI)
                    .build();
        }
    }
}
