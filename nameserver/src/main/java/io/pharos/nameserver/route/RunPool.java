package io.pharos.nameserver.route;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.protocol.route.TopicRun;

/**
 * Interns the topic runs of cached registration bodies, so that brokers with the same topics share them. It retains
 * only runs that a body references. Thread-safe.
 *
 * <p>The pool keeps one run per name of its first topic. Brokers that register a topic differently share less, but a
 * peer cannot choose the hash of a key.
 */
final class RunPool {
    private final Cache<String, TopicRun> latest =
            Caffeine.newBuilder().weakValues().executor(Runnable::run).build();

    /** Returns the pooled run with the same bytes. If there is none, pools and returns the given run. */
    TopicRun share(TopicRun run) {
        String first = run.topics().get(0).name();
        TopicRun known = latest.getIfPresent(first);
        if (known != null && known.sameBytes(run)) {
            return known;
        }
        latest.put(first, run);
        return run;
    }
}
