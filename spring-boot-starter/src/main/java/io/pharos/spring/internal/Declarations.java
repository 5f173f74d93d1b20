package io.pharos.spring.internal;

import io.pharos.admin.AdminFailure;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.internal.Namespace;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.lifetime.TopicHold;
import io.pharos.spring.DeclaredGroup;
import io.pharos.spring.DeclaredTopic;
import io.pharos.spring.PharosConnections;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.util.Assert;

/** Creates the declared topics and groups at startup, before the listeners start. A used topic gets its queues after that. Thread-safe. */
public final class Declarations
        implements SmartInitializingSingleton, ApplicationListener<ContextRefreshedEvent>, DisposableBean {
    private final ListableBeanFactory beans;
    private final PharosProperties properties;
    private final PharosConnections connections;

    /** By connection. */
    private final Map<String, Pending> pending = new ConcurrentHashMap<>();

    private final List<StartRetry> retries = new CopyOnWriteArrayList<>();

    /** Brokers keep the order through added queues for the groups that ask for it by then, as a running ordered listener does. */
    private final CompletableFuture<Void> listenersStarted = new CompletableFuture<>();

    /** {@code isBlocking} says after a failure whether the application must not run without the declaration. */
    private record Declaration(String bean, Runnable create, BooleanSupplier isBlocking) {}

    public Declarations(ListableBeanFactory beans, PharosProperties properties, PharosConnections connections) {
        this.beans = beans;
        this.properties = properties;
        this.connections = connections;
    }

    @Override
    public void afterSingletonsInstantiated() {
        addTopics(false);
        // A base group must exist before its lanes.
        beans.getBeansOfType(DeclaredGroup.class).entrySet().stream()
                .sorted(Comparator.comparing(
                        bean -> bean.getValue().attributes().containsKey(LaneSettings.OF)))
                .forEach(bean -> add(bean.getKey(), bean.getValue()));
        addTopics(true);
        pending.forEach((connection, declarations) -> {
            try {
                declarations.apply();
            } catch (UnavailableException failure) {
                if (properties.failFast() && !declarations.isUsable) {
                    throw new IllegalStateException(
                            "the declared topics and groups were not created: " + failure.getMessage()
                                    + (failure.getCause() instanceof AdminFailure
                                            ? ""
                                            : ". To start while the cluster is down, set pharos.fail-fast=false"),
                            failure);
                }
                StartRetry retry = new StartRetry("declared topics and groups", failure);
                retries.add(retry);
                retry.start(declarations::apply, true);
            }
        });
    }

    /** A topic that keeps messages for groups needs those groups first. */
    private void addTopics(boolean namingGroups) {
        if (properties.admin().autoCreate()) {
            beans.getBeansOfType(DeclaredTopic.class).forEach((bean, topic) -> {
                if (topic.attributes().containsKey(TopicHold.GROUPS_ATTRIBUTE) == namingGroups) {
                    add(bean, topic);
                }
            });
        }
    }

    private void add(String bean, DeclaredTopic declared) {
        Pending ofConnection = pendingOf(bean, declared.connection());
        Namespace namespace = new Namespace(properties.namespaceOf(declared.connection()));
        TopicDeclaration topic = new TopicDeclaration(declared, namespace, connections, task -> {
            var unused = listenersStarted.thenRun(
                    () -> runOrRetry("declared queues of " + namespace.wrap(declared.name()), task));
        });
        ofConnection.add(new Declaration(bean, topic::apply, () -> !topic.isRouted()));
    }

    private void add(String bean, DeclaredGroup declared) {
        boolean creates = properties.admin().autoCreate();
        if (creates || GroupDeclaration.changesDelivery(declared)) {
            Pending ofConnection = pendingOf(bean, declared.connection());
            GroupDeclaration group = new GroupDeclaration(
                    declared, new Namespace(properties.namespaceOf(declared.connection())), connections);
            ofConnection.add(new Declaration(bean, creates ? group::apply : group::verify, group::isBlocking));
        }
    }

    /** Throws {@link UnavailableException} until the listeners of a connection can use what is declared for it. */
    public void require(String connection) {
        Pending declarations = pending.get(connection);
        if (declarations == null || declarations.isUsable) {
            return;
        }
        try {
            declarations.apply();
        } catch (UnavailableException failure) {
            if (!declarations.isUsable) {
                throw failure;
            }
        }
    }

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        // The events of child contexts arrive too, and may come earlier.
        if (event.getApplicationContext().getAutowireCapableBeanFactory() instanceof ListableBeanFactory own
                && own.equals(beans)) {
            listenersStarted.complete(null);
        }
    }

    @Override
    public void destroy() {
        retries.forEach(StartRetry::cancel);
    }

    private Pending pendingOf(String bean, String connection) {
        Assert.state(
                connections.names().contains(connection),
                "the bean [" + bean + "] names the unknown connection [" + connection + "]; define it in"
                        + " pharos.connections");
        return pending.computeIfAbsent(connection, Pending::new);
    }

    /** The declarations of one connection that have not been applied. */
    private final class Pending {
        private final String connection;
        private final List<Declaration> declarations = new ArrayList<>();

        /** Whether the rest can wait. One broker that is down must not keep an application from starting. */
        volatile boolean isUsable;

        Pending(String connection) {
            this.connection = connection;
        }

        synchronized void add(Declaration declaration) {
            declarations.add(declaration);
        }

        synchronized void apply() {
            connections.client(connection).checkConnection(List.of());
            UnavailableException postponed = null;
            for (Declaration declaration : List.copyOf(declarations)) {
                try {
                    declaration.create.run();
                    declarations.remove(declaration);
                } catch (AdminFailure failure) {
                    String reason =
                            "the declaration in the bean [" + declaration.bean + "] failed: " + failure.getMessage();
                    if (failure.reason() == AdminFailure.Reason.INVALID_ARGUMENT) {
                        throw new IllegalStateException(reason, failure);
                    }
                    postponed = new UnavailableException(
                            reason + "; if operators create topics and groups, set pharos.admin.auto-create=false",
                            failure);
                    if (declaration.isBlocking.getAsBoolean()) {
                        throw postponed;
                    }
                }
            }
            isUsable = true;
            if (postponed != null) {
                throw postponed;
            }
        }
    }

    private void runOrRetry(String subject, Runnable task) {
        try {
            task.run();
        } catch (RuntimeException failure) {
            StartRetry retry = new StartRetry(subject, failure);
            retries.add(retry);
            retry.start(task, true);
        }
    }
}
