package io.pharos.nameserver.route;

import io.pharos.base.Clock;
import io.pharos.protocol.extension.ExplainRoute;
import io.pharos.protocol.extension.RouteExplanation;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.registration.RouteUsage;
import io.pharos.protocol.internal.roster.AbsentGroup;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.KnownBody;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.Registration;
import io.pharos.protocol.route.RegistrationDecoder;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The route table of a name server, as used by request handlers and connection listeners.
 *
 * <p>Thread-safe. Methods that return a stage submit an event to the route writer and complete on its thread after the
 * event is applied and published. A {@link RequestFailed} in the stage means that nothing changed. All other methods
 * read the published state, never block, and may be called on an event loop.
 *
 * <p>A registration is handled in two steps. First, {@link #unchanged} runs on the event loop. Only if it returns null
 * is the body decoded on another thread and passed to {@link #register}. A body that is rejected before
 * {@code register} (busy, wrong checksum, undecodable) must be reported to {@link #refused}.
 */
public final class Routes implements RouteSource {
    private final Clock clock;
    private final Executor writer;
    private final RouteTable table;
    private final MissingTopicDiagnoser diagnoser;
    private final RouteResponses responses;
    private final TopicLists lists;
    private final RegistrationDecoder decoder = new RegistrationDecoder(new RunPool()::share);
    private final long startedNanos;
    private volatile RouteSettings settings;
    private volatile boolean restoredFromSnapshot;

    private volatile boolean removed;
    private volatile QueueCounts queueCounts = new QueueCounts(-1, 0, 0);

    /**
     * Creates empty routes.
     *
     * @param clock for deadlines
     * @param writer runs tasks sequentially in submission order, on any thread
     * @param settings the initial settings
     * @param effects the side effects that the writer requests
     * @param encoder encodes route responses
     * @param memory the heap budgets
     * @param run a unique id of this run, in letters and digits; used in revisions
     */
    public Routes(
            Clock clock,
            Executor writer,
            RouteSettings settings,
            RouteEffects effects,
            RouteEncoder encoder,
            RouteMemory memory,
            String run) {
        this.clock = clock;
        this.writer = writer;
        this.settings = settings;
        this.startedNanos = clock.monotonicNanos();
        this.table = new RouteTable(settings, effects, RouteLog.of(clock), memory, startedNanos);
        this.diagnoser = new MissingTopicDiagnoser(table.view(), table.live(), clock);
        this.responses = new RouteResponses(run, encoder, diagnoser, table.reservations(), memory.answers());
        this.lists = new TopicLists(table.view());
    }

    /**
     * Handles a registration that equals the broker's previous one on the same connection, by only extending its
     * deadline. A changed registration also extends the deadline, because it may wait for a long time or be rejected,
     * and the broker must keep its routes meanwhile.
     *
     * @param body the received bytes from position to limit; not retained, and the position is not changed
     * @return the result, or null if the registration must be decoded and applied
     */
    public @Nullable RegistrationResult unchanged(RegistrationHeader header, ByteBuffer body, long connectionId) {
        BrokerIdentity identity = header.identity();
        LiveBroker broker = table.live().find(identity.cluster(), identity.address());
        if (broker == null
                || !broker.identity().equals(identity)
                || broker.connection() != connectionId
                || !broker.touch(connectionId, clock.monotonicNanos())
                || !broker.applied().matches(header, body)) {
            return null;
        }
        Group group = table.view().group(identity.brokerName());
        return group == null ? null : RegistrationRules.resultFor(identity, group);
    }

    /**
     * Decodes a registration body, incrementally if the broker's previous body is cached. This can be slow, so do not
     * call it on an event loop.
     *
     * @param version the sender's version
     * @param compressed the flag from the header
     * @param body the received bytes from position to limit; not retained, and the position is not changed
     * @throws RequestFailed if the body is invalid; the message says why
     */
    public RegistrationDecoder.Decoded decode(
            BrokerIdentity identity, int version, boolean compressed, ByteBuffer body) {
        LiveBroker broker = table.live().find(identity.cluster(), identity.address());
        List<KnownBody> known = broker == null ? List.of() : broker.applied().bodies();
        return decoder.decode(version, compressed, body, known.isEmpty() ? null : known.getLast());
    }

    /**
     * Applies a registration as a whole or refuses it as a whole.
     *
     * @param body lets {@link #unchanged} recognize a repetition; null to apply each registration in full
     */
    public CompletionStage<RegistrationResult> register(
            RegistrationHeader header, Registration registration, @Nullable KnownBody body, EventSource origin) {
        return apply(() -> table.register(header, registration, body, origin, clock.monotonicNanos()));
    }

    /** Records that a body of this broker was rejected unread, so that missing topics prove nothing for a while. */
    public CompletionStage<@Nullable Void> refused(BrokerIdentity identity, long connectionId) {
        return run(() -> table.refused(identity, connectionId));
    }

    /**
     * Records a heartbeat (904, and the side effect of 322). A newer connection replaces the registration's connection.
     * Call it on the connection's event loop, so that it precedes the close of that connection.
     *
     * @return whether a broker of that cluster and address is registered
     */
    public boolean heartbeat(String cluster, String address, long connectionId) {
        LiveBroker broker = table.live().find(cluster, address);
        return broker != null && !broker.restored() && broker.touch(connectionId, clock.monotonicNanos());
    }

    /** The data version that a broker registered last; null when it is not registered. */
    public @Nullable DataVersion dataVersion(String cluster, String address) {
        LiveBroker broker = table.live().find(cluster, address);
        return broker == null || broker.restored() ? null : broker.applied().version();
    }

    /** Unregisters brokers (104), except those that have since registered over a newer connection. */
    public CompletionStage<@Nullable Void> unregister(List<BrokerIdentity> brokersToRemove, long connectionId) {
        return run(() -> table.unregister(brokersToRemove, connectionId));
    }

    /** Ends all registrations of a closed connection. */
    public CompletionStage<@Nullable Void> connectionClosed(long connectionId) {
        return run(() -> table.connectionClosed(connectionId));
    }

    /**
     * Handles a connection that was lost without a close. Its brokers are removed soon, unless many are lost at once.
     */
    public CompletionStage<@Nullable Void> connectionLost(long connectionId) {
        return run(() -> table.connectionLost(connectionId, clock.monotonicNanos()));
    }

    /** Handles the response to a probe sent by {@link RouteEffects#ask}. */
    public CompletionStage<@Nullable Void> answered(long connectionId) {
        return run(() -> table.answered(connectionId));
    }

    /**
     * Probes, suspects and evicts unresponsive brokers. Call it periodically.
     *
     * @param period the interval between calls, used to distinguish a late call from an unresponsive broker
     */
    public CompletionStage<@Nullable Void> scan(Duration period) {
        return run(() -> table.scan(clock.monotonicNanos(), period));
    }

    /** Replaces the fences. Affected topics and groups get higher revisions; all others keep theirs. */
    public CompletionStage<@Nullable Void> fence(Fences next) {
        return run(() -> table.fence(next));
    }

    /** Makes routes reserve the queues of the members that are down. Call it before all events. */
    public void useRoster(Predicate<String> isMember) {
        table.reservations().useRoster(isMember);
    }

    /** Applies a change of the roster now, instead of at the next scan. */
    public CompletionStage<@Nullable Void> rosterChanged() {
        return run(() -> table.reservations().followRoster(clock.monotonicNanos()));
    }

    /** The topics of a member that is down; null if they are unknown. */
    public @Nullable AbsentGroup absent(String brokerName) {
        return table.reservations().find(brokerName);
    }

    /** Adopts what a peer knows of a member that is down. */
    public CompletionStage<@Nullable Void> adopt(AbsentGroup absent) {
        return run(() -> table.reservations().adopt(absent, clock.monotonicNanos()));
    }

    /** Number of topics that a broker group has, when all events before this one have been applied. */
    public CompletionStage<Integer> topicsOn(String brokerName) {
        return apply(() -> table.topicsOn(brokerName));
    }

    /** Number of broker groups that have a topic, when all events before this one have been applied. */
    public CompletionStage<Integer> brokersOf(String topic) {
        return apply(() -> table.brokersOf(topic));
    }

    /**
     * Deletes a topic (216). Completes with the names of the brokers that it was deleted from.
     *
     * @param cluster restricts the deletion to this cluster; null or empty for all clusters
     */
    public CompletionStage<List<String>> deleteTopic(String topic, @Nullable String cluster) {
        return apply(() -> table.deleteTopic(topic, cluster));
    }

    /** Registers a topic (217). An unknown broker in the queue data fails the whole request. */
    public CompletionStage<@Nullable Void> registerTopic(String topic, List<QueueData> queues) {
        List<QueueData> copy = List.copyOf(queues);
        return run(() -> table.registerTopic(topic, copy));
    }

    /** Replaces the settings. */
    public CompletionStage<@Nullable Void> configure(RouteSettings next) {
        settings = next;
        return run(() -> table.configure(next));
    }

    /**
     * Serves a route query (105). Returns the route, or 17 if no broker has the topic. If the settings require a wait
     * after startup, returns 1 during that time, except for topics that have a route after a snapshot was restored.
     */
    public Reply route(RouteQuery query) {
        return route(query, null);
    }

    /**
     * Like {@link #route(RouteQuery)}, but returns a short "unchanged" response if the client is up to date.
     *
     * @param knownRevision the revision that the client has for the same query; null if it has none
     */
    public Reply route(RouteQuery query, @Nullable String knownRevision) {
        Topic topic = table.view().current(query.topic());
        if (removed) {
            return Reply.failed(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "this name server was removed from its cluster; use another one, or run 'pharos nameserver add'");
        }
        return isReady(topic)
                ? responses.respond(topic, query, knownRevision)
                : Reply.failed(ResponseCode.SYSTEM_ERROR, "name server not ready");
    }

    /**
     * Explains the response of {@link #route(RouteQuery)}.
     *
     * @param request its zone must be null or valid for a route query
     */
    public RouteExplanation explain(ExplainRoute request, ExplanationSources sources) {
        RouteQuery query = new RouteQuery(request.topic(), true, request.zone());
        Topic topic = table.view().current(query.topic());
        return new Explainer(table.live(), table.view().departures(), diagnoser, sources, clock)
                .explain(
                        request,
                        RouteDecision.of(topic, query.zone()),
                        isReady(topic),
                        responses.revision(topic, query));
    }

    @Override
    public Reply current(RouteQuery query, @Nullable String knownRevision) {
        return responses.respond(table.view().current(query.topic()), query, knownRevision);
    }

    @Override
    public boolean isReady(String topic) {
        return !removed && isReady(table.view().current(topic));
    }

    @Override
    public boolean isRemoved() {
        return removed;
    }

    /** Stops or resumes route queries and watches; see {@link #isRemoved()}. */
    public void setRemoved(boolean value) {
        removed = value;
    }

    /** The remaining time for which route queries are rejected, except for restored topics; zero after that. */
    public Duration withheldFor() {
        Duration left = settings.serviceWait().minusNanos(clock.monotonicNanos() - startedNanos);
        return left.isNegative() ? Duration.ZERO : left;
    }

    /**
     * Sets the change listener.
     *
     * @param listener receives the name of each topic whose responses may have changed, on the writer's thread after
     *     the change is published; must not block
     */
    public void onChange(Consumer<String> listener) {
        table.view().onChange(listener);
    }

    /** All broker groups, in no particular order. */
    public Collection<Group> groups() {
        return List.copyOf(table.view().groups());
    }

    /** One broker group; null when it is unknown. */
    public @Nullable Group group(String brokerName) {
        return table.view().group(brokerName);
    }

    /**
     * Whether a topic has a route.
     *
     * @param brokerName restricts the check to this broker group; empty for any group
     */
    public boolean has(String topic, String brokerName) {
        Topic known = table.view().topic(topic);
        return known != null && (brokerName.isEmpty() || known.isOn(brokerName));
    }

    /** Names of all topics, sorted. */
    public List<String> topics() {
        return lists.all();
    }

    /** Names of the topics that some broker of a cluster has, sorted. */
    public List<String> topicsOf(String cluster) {
        return lists.ofCluster(cluster);
    }

    /** Names that double as system topics. */
    public SystemTopics systemTopics() {
        return lists.system();
    }

    /** A unit topic list, sorted. */
    public List<String> unitTopics(UnitFilter filter) {
        return lists.unit(filter);
    }

    /** Number of topics. */
    public int topicCount() {
        return table.view().topics().size();
    }

    /** Number of brokers, restored ones included. */
    public int brokerCount() {
        return table.live().size();
    }

    /** Number of brokers that come from the route snapshot and have not registered since startup. */
    public int restoredBrokerCount() {
        return (int) table.live().all().stream().filter(LiveBroker::restored).count();
    }

    /** Number of broker groups, restored ones included. */
    public int groupCount() {
        return table.view().groups().size();
    }

    /** Message queues in the routes. Takes milliseconds after a change of many topics: not for an event loop. */
    public QueueCounts queueCounts() {
        QueueCounts known = queueCounts;
        if (known.revision() != table.view().revision()) {
            known = QueueCounts.of(table.view());
            queueCounts = known;
        }
        return known;
    }

    /** Number of brokers that are unresponsive but have not timed out yet. */
    public int suspectBrokerCount() {
        return (int) table.live().all().stream().filter(LiveBroker::suspect).count();
    }

    /** Whether this server assumes that it is isolated, because many brokers became unresponsive together. */
    public boolean distrustsItself() {
        return table.isIsolated();
    }

    /** Number of broker groups of which no member has registered since the start. */
    public int restoredGroupCount() {
        return (int) table.view().groups().stream().filter(Group::restored).count();
    }

    /** The estimated memory of all topics and brokers, in bytes. */
    public long registeredBytes() {
        return table.view().registeredBytes();
    }

    /** How full the routes are, for the brokers. */
    public RouteUsage usage() {
        return table.usage();
    }

    /** The size of the cached route responses, in bytes. */
    public long keptAnswerBytes() {
        return responses.keptBytes();
    }

    /** Increases with every change of any route. */
    public long revision() {
        return table.view().revision();
    }

    /** Adds restored groups, which must register within the timeout. */
    CompletionStage<@Nullable Void> restore(RouteSnapshot snapshot, Duration timeout) {
        return run(() -> {
            table.restore(snapshot, clock.monotonicNanos(), timeout);
            restoredFromSnapshot = !snapshot.groups().isEmpty();
        });
    }

    /** Encodes the published routes as a snapshot, and leaves the stream open. */
    void writeSnapshot(OutputStream out) throws IOException {
        RouteSnapshotFormat.write(table.view(), table.reservations(), out);
    }

    private boolean isReady(Topic topic) {
        return !isWaiting(settings) || (restoredFromSnapshot && !topic.isEmpty());
    }

    /** Runs for each query, so it avoids the allocations of {@link #withheldFor()}. */
    private boolean isWaiting(RouteSettings current) {
        return !current.serviceWait().isZero()
                && clock.monotonicNanos() - startedNanos < current.serviceWait().toNanos();
    }

    private CompletionStage<@Nullable Void> run(Runnable event) {
        return CompletableFuture.runAsync(
                () -> {
                    table.at(clock.monotonicNanos());
                    event.run();
                },
                writer);
    }

    private <T> CompletionStage<T> apply(Supplier<T> event) {
        return CompletableFuture.supplyAsync(
                () -> {
                    table.at(clock.monotonicNanos());
                    return event.get();
                },
                writer);
    }
}
