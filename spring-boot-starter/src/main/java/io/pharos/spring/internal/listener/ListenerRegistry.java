package io.pharos.spring.internal.listener;

import io.pharos.client.consumer.StartPosition;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.spring.PharosListenerRegistry;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.SmartLifecycle;

/** Starts the listeners when all beans are ready, and stops them before any bean is destroyed. */
public final class ListenerRegistry
        implements PharosListenerRegistry, SmartInitializingSingleton, SmartLifecycle, DisposableBean {
    /** As in Spring for Apache Kafka: listeners stop before the web server and the task executors. */
    private static final int PHASE = Integer.MAX_VALUE - 100;

    private final LateBeans lateBeans;
    private final ListenerScanner scanner;
    private final Map<String, ListenerContainer> containers = new ConcurrentSkipListMap<>();
    private volatile boolean started;

    public ListenerRegistry(LateBeans lateBeans, ListenerScanner scanner) {
        this.lateBeans = lateBeans;
        this.scanner = scanner;
    }

    @Override
    public void afterSingletonsInstantiated() {
        lateBeans.reportTo((name, bean) -> scanner.scanCreated(name, bean, this::register));
        register(scanner.scan());
    }

    /** Registers all or none, because Spring creates a lazy bean again after a failure. */
    private void register(List<ListenerContainer> found) {
        try {
            found.forEach(this::add);
            if (started) {
                found.stream().filter(container -> container.enabled).forEach(ListenerContainer::start);
            }
        } catch (RuntimeException failure) {
            for (ListenerContainer container : found) {
                containers.remove(container.settings.id, container);
                CompletableFuture<Void> unused = container.drain();
            }
            throw failure;
        }
    }

    private synchronized void add(ListenerContainer container) {
        for (ListenerContainer other : containers.values()) {
            if (other.settings.membership.equals(container.settings.membership)) {
                throw new IllegalStateException(other.name + " and " + container.name + " both use the group ["
                        + container.settings.id + "], so each would miss messages; give each its own group");
            }
        }
        containers.put(container.settings.id, container);
    }

    @Override
    public Set<String> groups() {
        return Collections.unmodifiableSet(containers.keySet());
    }

    /** The topics of the running listeners of one connection. */
    public List<String> activeTopics(String connection) {
        return containers.values().stream()
                .filter(container -> container.isRunning() && container.settings.connection.equals(connection))
                .flatMap(container -> container.settings.topics.stream())
                .toList();
    }

    /** By group, why running listeners cannot fetch messages. */
    public Map<String, String> problems() {
        Map<String, String> problems = new TreeMap<>();
        containers.forEach((group, container) -> {
            String problem = container.problem();
            if (problem != null) {
                problems.put(group, problem);
            }
        });
        return problems;
    }

    @Override
    public void start(String group) {
        ListenerContainer container = container(group);
        // Set first, because the listener may stop itself before its start returns.
        container.enabled = true;
        try {
            container.start();
        } catch (RuntimeException failure) {
            container.enabled = false;
            throw failure;
        }
    }

    @Override
    public void start() {
        // Set first, because a running listener may create a lazy bean that has further ones.
        started = true;
        try {
            containers.values().stream().filter(container -> container.enabled).forEach(ListenerContainer::start);
        } catch (RuntimeException failure) {
            stop();
            throw failure;
        }
    }

    @Override
    public void stop(String group) {
        ListenerContainer container = container(group);
        container.enabled = false;
        container.stop();
    }

    /** Stops all listeners at once, so that their close timeouts do not add up. */
    @Override
    public void stop() {
        started = false;
        CompletableFuture.allOf(containers.values().stream()
                        .map(ListenerContainer::drain)
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    /** The application may have started a listener itself before a failed startup. */
    @Override
    public void destroy() {
        stop();
    }

    @Override
    public boolean isRunning(String group) {
        return container(group).isRunning();
    }

    @Override
    public boolean isRunning() {
        return started;
    }

    @Override
    public void pause(String group) {
        container(group).setPaused(true);
    }

    @Override
    public void resume(String group) {
        container(group).setPaused(false);
    }

    @Override
    public boolean isPaused(String group) {
        return container(group).isPaused();
    }

    @Override
    public void seek(String group, StartPosition position) {
        container(group).consumer().seek(position);
    }

    @Override
    public void seek(String group, MessageQueue queue, long offset) {
        container(group).consumer().seek(queue, offset);
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    private ListenerContainer container(String group) {
        ListenerContainer container = containers.get(group);
        if (container == null) {
            throw new IllegalArgumentException("no listener has the group [" + group + "]; use one of " + groups());
        }
        return container;
    }
}
