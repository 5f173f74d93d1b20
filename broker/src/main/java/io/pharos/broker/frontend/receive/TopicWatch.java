package io.pharos.broker.frontend.receive;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.frontend.call.CallFailures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Knows which broker groups may have messages for the receives of one subscription, and holds the receives that wait.
 * However many wait, each broker group has one notification request, which leases nothing, and its response wakes one
 * receive. A broker responds to such a request at once if it has messages, so no arrival is missed. Thread-safe.
 */
final class TopicWatch {
    private static final long NOTIFICATION_MILLIS = 20_000;

    /** Between notification requests that lead to no message, as when a filter matches none. */
    private static final long IDLE_INTERVAL_NANOS = Duration.ofMillis(20).toNanos();

    private static final long RETRY_NANOS = Duration.ofMillis(250).toNanos();

    /** A broker group with messages waits no longer for its turn, and one that is slower is left alone. */
    private static final long PATIENCE_NANOS = Duration.ofMillis(50).toNanos();

    private static final long FIRST_TURN_SPREAD_NANOS = Duration.ofMillis(1).toNanos();

    private final Clock clock;
    private final Scheduler timer;
    private final Map<String, Source> sources = new TreeMap<>();
    private final Set<Runnable> receives = new LinkedHashSet<>();
    private final Set<Runnable> listeners = new LinkedHashSet<>();
    private @Nullable Notifier notifier;

    /** Sends notification requests with the rights of a client. */
    @FunctionalInterface
    interface Notifier {
        /** Completes with whether a pop may find a message. Cancelling the future ends the request if that is possible. */
        CompletableFuture<Boolean> await(String brokerName, long waitMillis);
    }

    /** One master. A new master of the same broker group is another source. */
    static final class Source {
        final String brokerName;
        private final String address;
        private boolean mayHaveMessages = true;
        private boolean wasAsked;
        private boolean watched;
        private boolean scheduled;
        private @Nullable CompletableFuture<Boolean> notification;
        private @Nullable Throwable failure;
        private long nextNotificationNanos;
        private int openPops;
        private long poppedNanos;
        private long respondedNanos;

        Source(String brokerName, String address, long nowNanos) {
            this.brokerName = brokerName;
            this.address = address;
            nextNotificationNanos = nowNanos;
            // A slow client gets a new watch for each receive, so the first turn must not always go to the same broker
            // group.
            poppedNanos = nowNanos - ThreadLocalRandom.current().nextLong(FIRST_TURN_SPREAD_NANOS);
        }

        private boolean isSlow(long nowNanos) {
            return openPops > 0 && nowNanos - respondedNanos > PATIENCE_NANOS;
        }
    }

    TopicWatch(Clock clock, Scheduler timer) {
        this.clock = clock;
        this.timer = timer;
    }

    /** Follows the route. {@code masters} has the address of each broker group. */
    void setMasters(Map<String, String> masters) {
        List<Runnable> actions = new ArrayList<>();
        synchronized (this) {
            sources.values().removeIf(source -> !source.address.equals(masters.get(source.brokerName)));
            long now = clock.monotonicNanos();
            masters.forEach((name, address) -> {
                if (!sources.containsKey(name)) {
                    sources.put(name, new Source(name, address, now));
                    wakeOne(actions);
                }
            });
            watchIfAwaited(actions);
        }
        actions.forEach(Runnable::run);
    }

    synchronized List<String> brokerNames() {
        return List.copyOf(sources.keySet());
    }

    synchronized boolean hasBroker(String brokerName) {
        return sources.containsKey(brokerName);
    }

    /** Whether the last request to a broker group has failed. */
    synchronized boolean isFailing(String brokerName) {
        Source source = sources.get(brokerName);
        return source != null && source.failure != null;
    }

    /** The last failure of one broker group if all fail, else null. */
    synchronized @Nullable Throwable commonFailure() {
        return sources.values().stream().allMatch(source -> source.failure != null)
                ? sources.values().stream().findFirst().map(any -> any.failure).orElse(null)
                : null;
    }

    /** Begins a pop from a given broker group, which {@link #popped} or {@link #failed} must end. */
    Source begin(String brokerName, Notifier client) {
        List<Runnable> actions = new ArrayList<>();
        Source source;
        synchronized (this) {
            source = sources.get(brokerName);
            source = source == null ? new Source(brokerName, "", 0) : source;
            begin(source, client, actions);
        }
        actions.forEach(Runnable::run);
        return source;
    }

    /**
     * Begins a pop from a broker group that may have messages. If there is none, it returns null, and runs {@code wake}
     * once when that changes.
     *
     * @param preferred the broker group that the client has named
     * @param wake must not block; null if the receive does not wait
     */
    @Nullable
    Source beginAny(String preferred, Notifier client, @Nullable Runnable wake) {
        List<Runnable> actions = new ArrayList<>();
        Source source;
        synchronized (this) {
            source = choose(preferred);
            if (source != null) {
                begin(source, client, actions);
            } else if (wake != null) {
                notifier = client;
                receives.add(wake);
                watchIfAwaited(actions);
            }
        }
        actions.forEach(Runnable::run);
        return source;
    }

    private @Nullable Source choose(String preferred) {
        long now = clock.monotonicNanos();
        Source oldest = null;
        Source named = null;
        for (Source source : sources.values()) {
            if (source.mayHaveMessages && !source.isSlow(now)) {
                oldest = oldest == null || source.poppedNanos - oldest.poppedNanos < 0 ? source : oldest;
                named = source.brokerName.equals(preferred) ? source : named;
            }
        }
        return named == null || (oldest != null && named.poppedNanos - oldest.poppedNanos > PATIENCE_NANOS)
                ? oldest
                : named;
    }

    /** The others are watched too, because a receive that always finds messages here would never wait for them. */
    private void begin(Source source, Notifier client, List<Runnable> actions) {
        notifier = client;
        source.wasAsked = true;
        source.poppedNanos = clock.monotonicNanos();
        if (source.openPops++ == 0) {
            source.respondedNanos = source.poppedNanos;
        }
        for (Source other : sources.values()) {
            if (!other.equals(source) && !other.mayHaveMessages) {
                watch(other, actions);
            }
        }
    }

    /** The broker groups that this watch has never asked, which count as asked from now on. */
    synchronized List<String> takeUnasked() {
        List<String> names = new ArrayList<>(0);
        for (Source source : sources.values()) {
            if (!source.wasAsked) {
                source.wasAsked = true;
                names.add(source.brokerName);
            }
        }
        return names;
    }

    /** {@code furtherReceives} is how many other receives the rest of the broker's messages would fill. */
    void popped(Source source, boolean found, int furtherReceives) {
        List<Runnable> actions = new ArrayList<>();
        synchronized (this) {
            end(source, null);
            source.mayHaveMessages = found;
            if (found) {
                source.nextNotificationNanos = source.respondedNanos;
            }
            for (int i = 0; i < furtherReceives && !receives.isEmpty(); i++) {
                wakeOne(actions);
            }
            watchIfAwaited(actions);
        }
        actions.forEach(Runnable::run);
    }

    /** A null {@code failure} is one that concerns only the client of that pop. */
    void failed(Source source, @Nullable Throwable failure) {
        List<Runnable> actions = new ArrayList<>();
        synchronized (this) {
            end(source, failure);
            watchIfAwaited(actions);
        }
        actions.forEach(Runnable::run);
    }

    private void end(Source source, @Nullable Throwable failure) {
        source.openPops--;
        source.respondedNanos = clock.monotonicNanos();
        setFailure(source, failure);
    }

    private void setFailure(Source source, @Nullable Throwable failure) {
        source.failure = failure;
        if (failure != null) {
            source.mayHaveMessages = false;
            source.nextNotificationNanos = clock.monotonicNanos() + RETRY_NANOS;
        }
    }

    /** Ends a wait. Returns false if the receive does not wait, or has been woken. */
    synchronized boolean stopWaiting(Runnable wake) {
        return receives.remove(wake);
    }

    /** A receive has ended, so another one must take the messages that it has left. */
    void handOver() {
        List<Runnable> actions = new ArrayList<>();
        synchronized (this) {
            if (!receives.isEmpty() && choose("") != null) {
                wakeOne(actions);
            }
            watchIfAwaited(actions);
        }
        actions.forEach(Runnable::run);
    }

    /** Runs {@code listener} once when there are messages for which no receive waits. It must not block. */
    void listen(Runnable listener, Notifier client) {
        List<Runnable> actions = new ArrayList<>();
        synchronized (this) {
            notifier = client;
            listeners.add(listener);
            watchIfAwaited(actions);
        }
        actions.forEach(Runnable::run);
    }

    synchronized void stopListening(Runnable listener) {
        listeners.remove(listener);
    }

    /** For a watch that is no longer used. */
    void cancelNotifications() {
        List<CompletableFuture<Boolean>> open = new ArrayList<>();
        synchronized (this) {
            for (Source source : sources.values()) {
                if (source.notification != null) {
                    open.add(source.notification);
                }
            }
        }
        open.forEach(notification -> notification.cancel(false));
    }

    private void wakeOne(List<Runnable> actions) {
        Iterator<Runnable> oldest = receives.iterator();
        if (oldest.hasNext()) {
            actions.add(oldest.next());
            oldest.remove();
        }
    }

    /** A listener does not pop, so it needs a broker's word even where there may be messages. */
    private void watchIfAwaited(List<Runnable> actions) {
        if (receives.isEmpty() && listeners.isEmpty()) {
            return;
        }
        for (Source source : sources.values()) {
            if (!source.mayHaveMessages || receives.isEmpty()) {
                watch(source, actions);
            }
        }
    }

    private void watch(Source source, List<Runnable> actions) {
        Notifier client = notifier;
        if (source.watched || client == null) {
            return;
        }
        long now = clock.monotonicNanos();
        long delayNanos = source.nextNotificationNanos - now;
        if (delayNanos <= 0) {
            source.watched = true;
            source.nextNotificationNanos = now + IDLE_INTERVAL_NANOS;
            // After a failure it asks only whether the broker is back, which holds up no receive.
            long waitMillis = source.failure == null ? NOTIFICATION_MILLIS : 0;
            actions.add(() -> send(source, client, waitMillis));
        } else if (!source.scheduled) {
            source.scheduled = true;
            actions.add(() -> timer.schedule(Duration.ofNanos(delayNanos), () -> resume(source)));
        }
    }

    private void resume(Source source) {
        List<Runnable> actions = new ArrayList<>();
        synchronized (this) {
            source.scheduled = false;
            watchIfAwaited(actions);
        }
        actions.forEach(Runnable::run);
    }

    private void send(Source source, Notifier client, long waitMillis) {
        CompletableFuture<Boolean> notification = client.await(source.brokerName, waitMillis);
        synchronized (this) {
            source.notification = notification;
        }
        CompletableFuture<?> unused = notification.whenComplete((hasMessages, failure) ->
                notified(source, Boolean.TRUE.equals(hasMessages), notification.isCancelled() ? null : failure));
    }

    /**
     * A request that has expired leads to a pop too, in which the broker follows an offset reset or a lost log tail. So does
     * one that is refused, so that a receive gets the refusal itself.
     */
    private void notified(Source source, boolean hasMessages, @Nullable Throwable failure) {
        List<Runnable> actions = new ArrayList<>();
        synchronized (this) {
            source.watched = false;
            source.notification = null;
            setFailure(source, failure);
            source.mayHaveMessages = failure == null || !CallFailures.isOutage(failure);
            if (hasMessages && receives.isEmpty()) {
                actions.addAll(listeners);
                listeners.clear();
            } else if (source.mayHaveMessages) {
                wakeOne(actions);
            }
            watchIfAwaited(actions);
        }
        actions.forEach(Runnable::run);
    }
}
