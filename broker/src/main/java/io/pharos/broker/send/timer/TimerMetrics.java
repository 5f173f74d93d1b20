package io.pharos.broker.send.timer;

import io.pharos.base.Scheduler;
import io.pharos.broker.core.metrics.BrokerMetrics;
import io.pharos.broker.state.topic.TopicMetrics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.ObjDoubleConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/** The metrics of timed messages. Source of names and buckets: Apache RocketMQ's {@code DefaultStoreMetricsManager}. */
final class TimerMetrics {
    private static final Duration RATE_PERIOD = Duration.ofSeconds(10);

    private final TopicMetrics byTopic;
    private final ObjLongConsumer<String> scheduled;
    private final ObjLongConsumer<String> delivered;
    private final ObjLongConsumer<String> replaced;
    private final ObjLongConsumer<String> cancelled;
    private final ObjDoubleConsumer<String> delays;
    private final Rate scheduledRate = new Rate();
    private final Rate deliveredRate = new Rate();

    /** Events per second in the last period. */
    private static final class Rate {
        private final LongAdder events = new LongAdder();
        private volatile double perSecond;

        void sample() {
            perSecond = (double) events.sumThenReset() / RATE_PERIOD.toSeconds();
        }
    }

    TimerMetrics(TopicMetrics byTopic) {
        this.byTopic = byTopic;
        scheduled = byTopic.counter("rocketmq_timer_enqueue_total", "Timed messages that were accepted.");
        delivered = byTopic.counter("rocketmq_timer_dequeue_total", "Timed messages that were delivered.");
        replaced = byTopic.counter("pharos_timers_replaced_total", "Timers that a send with their name has replaced.");
        cancelled = byTopic.counter("pharos_timers_cancelled_total", "Timers that were cancelled by name.");
        delays = byTopic.histogram(
                "rocketmq_delay_message_latency",
                "Seconds by which timed messages were delayed.",
                86_400,
                259_200,
                604_800,
                1_296_000,
                2_592_000);
    }

    void scheduled(String topic, long delayMillis) {
        scheduled.accept(topic, 1);
        scheduledRate.events.increment();
        delays.accept(topic, delayMillis / 1_000.0);
    }

    void replaced(String topic) {
        replaced.accept(topic, 1);
    }

    void cancelled(String topic) {
        cancelled.accept(topic, 1);
    }

    void delivered(String topic, long count) {
        delivered.accept(topic, count);
        deliveredRate.events.add(count);
    }

    /** The rates that {@code mqadmin clusterList} shows. */
    Map<String, String> rates() {
        return Map.of(
                "timerEnqueueTps",
                Double.toString(scheduledRate.perSecond),
                "timerDequeueTps",
                Double.toString(deliveredRate.perSecond));
    }

    void register(
            BrokerMetrics shown, Scheduler timer, Supplier<Map<String, Long>> timers, LongSupplier latenessMillis) {
        byTopic.register(shown);
        shown.gauges(
                "rocketmq_timing_messages",
                "Pending timed messages.",
                List.of("topic"),
                all -> timers.get().forEach((topic, count) -> all.call(count.doubleValue(), topic)));
        for (String unit : List.of("", "_milliseconds")) {
            shown.gauges(
                    "rocketmq_timer_dequeue_latency" + unit,
                    "Milliseconds that the oldest due timed message has waited.",
                    List.of(),
                    all -> all.call((double) latenessMillis.getAsLong()));
        }
        timer.every(RATE_PERIOD, () -> {
            scheduledRate.sample();
            deliveredRate.sample();
        });
    }
}
