package io.pharos.broker.state.position;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The other broker groups of a topic. Thread-safe; never blocks. */
@FunctionalInterface
public interface StartPeers {
    /** Offers them a group's start, and completes with the starts of those that respond in time. Never fails. */
    CompletableFuture<List<Start>> exchange(String group, String topic, @Nullable Start own);
}
