package io.pharos.broker.admin.handler;

import io.pharos.base.Clock;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Interceptor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Finds consumers that keep asking for an offset from which every pull is redirected. Thread-safe. */
final class IgnoredRedirects implements Interceptor {
    /** Far more than fail at once. Each entry lasts for one timeout, and a consumer that insists gets a later one. */
    private static final int MAX_ENTRIES = 5_000;

    /** Members that start one after the other may each be redirected once. */
    private static final int MIN_REDIRECTS = 3;

    private final Clock clock;
    private final Duration timeout;
    private final Map<Key, Ignored> redirects = new ConcurrentHashMap<>();

    private record Key(GroupQueue queue, long offset) {}

    /** The redirects of pulls at {@code offset}; the latest was sent to {@code host}. */
    record Ignored(
            GroupQueue queue, long offset, long target, String host, int count, long firstNanos, long lastNanos) {
        Duration duration() {
            return Duration.ofNanos(lastNanos - firstNanos);
        }

        private Ignored then(Ignored next) {
            return new Ignored(
                    queue,
                    offset,
                    next.target,
                    next.host,
                    Math.min(MIN_REDIRECTS, count + 1),
                    firstNanos,
                    next.lastNanos);
        }
    }

    IgnoredRedirects(Clock clock, Duration timeout) {
        this.clock = clock;
        this.timeout = timeout;
    }

    @Override
    public CompletionStage<Reply> intercept(
            Request request, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
        return handler.get().thenApply(reply -> {
            boolean isMoved = reply.code() == ResponseCode.PULL_OFFSET_MOVED;
            if (isMoved || reply.code() == ResponseCode.PULL_RETRY_IMMEDIATELY) {
                PullMessage pull = (PullMessage) request;
                long next = PullMessage.Answer.from(reply.ext()).nextOffset();
                // With the second code, a later offset only passes messages that the filter has rejected.
                if (isMoved || next < pull.queueOffset()) {
                    GroupQueue queue = new GroupQueue(pull.consumerGroup(), pull.topic(), pull.queueId());
                    record(
                            queue,
                            pull.queueOffset(),
                            next,
                            exchange.connection().host());
                }
            }
            return reply;
        });
    }

    void record(GroupQueue queue, long offset, long target, String host) {
        Key key = new Key(queue, offset);
        if (target != offset && (redirects.size() < MAX_ENTRIES || redirects.containsKey(key))) {
            long now = clock.monotonicNanos();
            redirects.merge(key, new Ignored(queue, offset, target, host, 1, now, now), Ignored::then);
        }
    }

    /** Forgets the offsets that nobody asks for any more, and returns those that were asked for during a whole timeout. */
    List<Ignored> scan() {
        long now = clock.monotonicNanos();
        redirects.values().removeIf(ignored -> now - ignored.lastNanos >= timeout.toNanos());
        return redirects.values().stream()
                .filter(ignored ->
                        ignored.count >= MIN_REDIRECTS && ignored.duration().compareTo(timeout) >= 0)
                .toList();
    }
}
