package io.pharos.nameserver.route;

import static io.pharos.nameserver.route.RoutesFixture.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Scheduler;
import io.pharos.protocol.extension.FenceKey;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.Registration;
import io.pharos.protocol.route.RegistrationDecoder;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Applies each event to both the routes and {@link RouteModel}, and checks that they agree. */
final class RouteWorld implements RouteEffects {
    private static final Duration SCAN = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(150);

    private final ManualClock clock = new ManualClock();
    final RouteModel model = new RouteModel(clock.monotonicNanos());
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private final RouteSettings settings;
    private final Set<Long> expired = new HashSet<>();
    private final RevisionLedger revisions = new RevisionLedger();
    private int runs;
    private Routes routes;
    private Scheduler.Cancellation scans;
    private String content;
    private long connections;

    RouteWorld(boolean supportActingMaster) {
        settings = new RouteSettings(
                supportActingMaster,
                true,
                Map.of(),
                Duration.ZERO,
                RouteModel.DEFAULT_TIMEOUT,
                Liveness.DEADLINES_ALONE);
        routes = routes();
        scans = scheduler.every(SCAN, this::scan);
        content = RoutePicture.content(model);
    }

    @Override
    public void minBrokerIdChanged(MinBrokerIdChange change) {
        assertThat(change.receivers()).isNotEmpty().doesNotHaveDuplicates();
        assertThat(change.minBrokerId()).isNotNegative();
    }

    @Override
    public void closeSilentConnection(long connectionId) {
        expired.add(connectionId);
    }

    /** What a broker really has, regardless of what it registers. */
    record Owned(Set<String> topics, Set<String> mappings) {}

    /** A connection newer than all others. */
    long connect() {
        return ++connections;
    }

    boolean isOpen(long connection) {
        return !model.closed.contains(connection);
    }

    /**
     * Registers.
     *
     * @param body the registration as sent on the wire
     * @param plain whether an Apache RocketMQ broker without splitting would send it
     * @param owned what the broker has: no registration may remove it
     */
    void register(RegistrationHeader header, WireBody body, boolean plain, Owned owned, long connection) {
        Registration registration = body.decode();
        boolean allowed = model.mayRegister(header, registration, connection);
        BrokerIdentity identity = header.identity();
        try {
            RegistrationResult result = routes.unchanged(header, body.bytes(), connection);
            if (result == null) {
                RegistrationDecoder.Decoded decoded = body.decode(routes, identity);
                assertThat(decoded.registration()).isEqualTo(registration);
                result = get(routes.register(
                        header, registration, decoded.body(), new EventSource(connection, () -> isOpen(connection))));
            }
            assertThat(allowed)
                    .as("a registration that must be refused was accepted")
                    .isTrue();
            RouteModel.Leaving leaving =
                    model.register(header, registration, plain, connection, clock.monotonicNanos());
            adopt(header, leaving, owned);
            assertThat(result).isEqualTo(expectedResult(header));
        } catch (RequestFailed refusal) {
            assertThat(allowed).as(refusal.getMessage()).isFalse();
            model.touch(identity, connection, clock.monotonicNanos());
            model.refused(identity, connection);
        }
    }

    /** Sends an invalid body, which must be rejected for its content. */
    void registerUnfit(RegistrationHeader header, Registration unfit, long connection) {
        try {
            get(routes.register(header, unfit, null, new EventSource(connection, () -> isOpen(connection))));
            throw new AssertionError("accepted: " + unfit);
        } catch (RequestFailed refusal) {
            model.refused(header.identity(), connection);
        }
    }

    /** Rejects a body before it reaches the routes. */
    void refuse(RegistrationHeader header, long connection) {
        get(routes.refused(header.identity(), connection));
        model.refused(header.identity(), connection);
    }

    private void adopt(RegistrationHeader header, RouteModel.Leaving leaving, Owned owned) {
        String name = header.identity().brokerName();
        Set<String> left = new TreeSet<>();
        for (String topic : leaving.may()) {
            if (!RoutePicture.names(routes, topic, name)) {
                left.add(topic);
            }
        }
        assertThat(left).as("left of what has to leave").containsAll(leaving.must());
        assertThat(left).as("left though the broker has it").doesNotContainAnyElementsOf(owned.topics());
        model.leave(name, left::contains);
        RouteModel.Broker own =
                model.find(header.identity().cluster(), header.identity().address());
        if (own != null && !own.bodies.isEmpty()) {
            for (String topic : model.mayLoseMapping(own)) {
                if (!RoutePicture.maps(routes, topic, name)) {
                    assertThat(owned.mappings())
                            .as("mapping left though the broker has it")
                            .doesNotContain(topic);
                    model.unmap(name, topic);
                }
            }
        }
    }

    private RegistrationResult expectedResult(RegistrationHeader header) {
        for (RouteModel.Broker member : model.members(header.identity().brokerName())) {
            if (member.identity().brokerId() == 0 && header.identity().brokerId() != 0) {
                return new RegistrationResult(member.identity().address(), member.header.haServerAddress());
            }
        }
        return RegistrationResult.NOTHING;
    }

    void heartbeat(BrokerIdentity identity, long connection) {
        assertThat(routes.heartbeat(identity.cluster(), identity.address(), connection))
                .isEqualTo(model.heartbeat(identity.cluster(), identity.address(), connection, clock.monotonicNanos()));
    }

    void unregister(List<BrokerIdentity> brokersToRemove, long connection) {
        get(routes.unregister(brokersToRemove, connection));
        brokersToRemove.forEach(leaving -> model.unregister(leaving, connection));
    }

    void close(long connection) {
        model.close(connection);
        get(routes.connectionClosed(connection));
    }

    /** Advances the time, with a scan each second. */
    void pass(Duration time) {
        scheduler.advance(time);
    }

    /** Pauses the process and then scans. */
    void sleep(Duration time) {
        scans.cancel();
        clock.advance(time);
        scan();
        scans = scheduler.every(SCAN, this::scan);
    }

    private void scan() {
        Set<Long> unused = model.expire(clock.monotonicNanos(), SCAN);
        get(routes.scan(SCAN));
        assertThat(expired).isEqualTo(unused);
        expired.clear();
        unused.forEach(this::close);
    }

    void fence(FenceKey key) {
        model.fences.add(key);
        get(routes.fence(Fences.of(model.fences)));
    }

    void unfence(FenceKey key) {
        model.fences.remove(key);
        get(routes.fence(Fences.of(model.fences)));
    }

    void deleteTopic(String topic, @Nullable String cluster) {
        get(routes.deleteTopic(topic, cluster));
        model.deleteTopic(topic, cluster);
    }

    void registerTopic(String topic, List<QueueData> queues) {
        boolean allowed = model.registerTopic(topic, queues);
        try {
            get(routes.registerTopic(topic, queues));
            assertThat(allowed).isTrue();
        } catch (RequestFailed refusal) {
            assertThat(allowed).as(refusal.getMessage()).isFalse();
        }
    }

    void restart() {
        byte[] copy = snapshotOf(routes);
        for (long connection = 1; connection <= connections; connection++) {
            model.closed.add(connection);
        }
        scans.cancel();
        routes = restored(copy);
        model.restart(TIMEOUT, clock.monotonicNanos());
        scans = scheduler.every(SCAN, this::scan);
        content = RoutePicture.content(model);
        compareWith(routes);
    }

    /** Compares the results of all queries. */
    void check(long revisionBefore) {
        compareWith(routes);
        revisions.checkAll(routes);
        RoutePicture.queries().forEach(query -> ExplanationCheck.check(routes, query, model.fences));
        String now = RoutePicture.content(model);
        if (now.equals(content)) {
            assertThat(routes.revision()).as("revision without a change").isEqualTo(revisionBefore);
        } else {
            assertThat(routes.revision()).as("revision after a change").isGreaterThan(revisionBefore);
        }
        content = now;
    }

    long revision() {
        return routes.revision();
    }

    /** Checks that the incrementally built routes equal those restored from their snapshot. */
    void checkRebuilt() {
        Routes rebuilt = restored(snapshotOf(routes));
        sameLines(RoutePicture.routes(routes), RoutePicture.routes(rebuilt));
    }

    private void compareWith(Routes actual) {
        List<String> expected = new ArrayList<>(RoutePicture.groups(model));
        expected.addAll(RoutePicture.lists(model));
        expected.addAll(RoutePicture.routes(model, settings.supportActingMaster()));
        List<String> found = new ArrayList<>(RoutePicture.groups(actual));
        found.addAll(RoutePicture.lists(actual));
        found.addAll(RoutePicture.routes(actual));
        sameLines(found, expected);
        assertThat(actual.brokerCount()).isEqualTo(model.brokers.size());
        for (RouteModel.Broker broker : model.brokers) {
            assertThat(actual.dataVersion(
                            broker.identity().cluster(), broker.identity().address()))
                    .isEqualTo(broker.restored ? null : broker.version);
        }
    }

    /** Asserts equality, and reports only the lines that differ. */
    private static void sameLines(List<String> found, List<String> expected) {
        List<String> missing = new ArrayList<>(expected);
        missing.removeAll(found);
        List<String> unexpected = new ArrayList<>(found);
        unexpected.removeAll(expected);
        assertThat(unexpected).as("not expected, instead of %s", missing).isEmpty();
        assertThat(found).isEqualTo(expected);
    }

    private Routes routes() {
        return new Routes(
                clock,
                Runnable::run,
                settings,
                this,
                RoutePicture::encode,
                RouteMemory.of(1L << 30, 1 << 20),
                "run" + runs++);
    }

    private Routes restored(byte[] copy) {
        try {
            Routes fresh = routes();
            get(fresh.fence(Fences.of(model.fences)));
            get(fresh.restore(RouteSnapshotReader.read(copy), TIMEOUT));
            return fresh;
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    static byte[] snapshotOf(Routes routes) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            routes.writeSnapshot(out);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return out.toByteArray();
    }
}
