package io.pharos.client;

import io.pharos.base.EventLoop;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.error.PharosException;
import io.pharos.client.error.TopicNotFoundException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.internal.Arguments;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Namespace;
import io.pharos.client.internal.RouteCache;
import io.pharos.client.internal.tracing.Observer;
import io.pharos.client.producer.ProducerBuilder;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.MessageQueue;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The entry point: a connection to a Pharos or Apache RocketMQ cluster. Thread-safe; an application needs one.
 *
 * <pre>{@code
 * try (PharosClient client = PharosClient.connect("127.0.0.1:9876")) {
 *     client.producer().start().send(Message.of("Orders", "hello"));
 * }
 * }</pre>
 */
public final class PharosClient implements AutoCloseable {
    private final List<String> nameServers;
    private final ClientContext context;
    private final RouteCache routes;
    private final EventLoop timer;
    private final Observer observer;
    private final @Nullable TraceReporter traces;

    PharosClient(
            List<String> nameServers,
            ClientContext context,
            RouteCache routes,
            EventLoop timer,
            @Nullable TraceReporter traces,
            Observer observer) {
        this.nameServers = nameServers;
        this.observer = observer;
        this.traces = traces;
        this.context = context;
        this.routes = routes;
        this.timer = timer;
    }

    /** A client with default settings. Connections are opened on first use. */
    public static PharosClient connect(String nameServers) {
        return builder(nameServers).connect();
    }

    /**
     * Starts configuring a client.
     *
     * @param nameServers {@code host:port}, several separated by semicolons or commas
     */
    public static ClientBuilder builder(String nameServers) {
        return new ClientBuilder(nameServers);
    }

    /** Starts configuring a producer. */
    public ProducerBuilder producer() {
        return new ProducerBuilder(context, observer);
    }

    /** Starts configuring a member of a consumer group. */
    public ConsumerBuilder consumer(String group) {
        return new ConsumerBuilder(context, group, observer);
    }

    /**
     * The readable queues of a topic, sorted.
     *
     * @throws TopicNotFoundException when no broker has it
     * @throws UnavailableException when no name server responds
     */
    public List<MessageQueue> queues(String topic) {
        context.children().checkOpen();
        Namespace namespace = context.namespace();
        return routes.lookUp(Arguments.topic(namespace.wrap(topic)), context.startTimeout()).readable().stream()
                .map(namespace::unwrap)
                .toList();
    }

    /**
     * Checks, on new connections, that a name server responds, and that each topic has a master that responds and
     * accepts the credentials. It does not check rights on the topics. Takes up to three request timeouts.
     *
     * @throws TopicNotFoundException when no running broker has one of the topics, unless it is a dead-letter topic
     * @throws PharosException when the servers do not respond, or refuse this client
     */
    public void checkConnection(Collection<String> topics) {
        checkConnection(topics, List.of());
    }

    /**
     * As {@link #checkConnection(Collection)}, with further topics that their first send may create. Such a topic may be
     * missing while every broker group is up and creates topics, which only Pharos's name servers can confirm. That takes up
     * to one more request timeout.
     */
    public void checkConnection(Collection<String> topics, Collection<String> expectedTopics) {
        context.children().checkOpen();
        try (ConnectionCheck check = new ConnectionCheck(context, nameServers)) {
            check.run(wireNames(topics), wireNames(expectedTopics));
        }
    }

    /**
     * The settings by which a group receives its topics, with those that a lane inherits. For a missing group, a broker that creates groups for
     * consumers returns the defaults; only Apache RocketMQ also creates it. Takes a few request timeouts at most.
     *
     * @param topics select the brokers to ask; if none of them exists, any broker responds
     * @return empty if no consumer could use the group, or the brokers do not show it to this user
     * @throws PharosException when no name server or no master responds
     */
    public Optional<GroupConfig> groupSettings(String group, Collection<String> topics) {
        context.children().checkOpen();
        String wireGroup = Arguments.group(context.namespace().wrap(group));
        try (ConnectionCheck check = new ConnectionCheck(context, nameServers)) {
            return check.groupSettings(wireGroup, wireNames(topics));
        }
    }

    private List<String> wireNames(Collection<String> topics) {
        return topics.stream()
                .map(topic -> Arguments.topic(context.namespace().wrap(topic)))
                .toList();
    }

    /** Closes the consumers and producers that are still open, then the connections. Not to be called from a listener or callback. */
    @Override
    public void close() {
        context.children().closeAll();
        if (traces != null) {
            traces.close();
        }
        routes.close();
        timer.close();
    }
}
