package io.pharos.admin.internal.migration;

import io.pharos.admin.internal.cluster.ApacheFeatures;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ClusterCatalog;
import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.admin.internal.order.OrderedStops;
import io.pharos.admin.internal.order.OrderedTopics;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Examples;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.message.TopicType;
import io.pharos.protocol.internal.migration.GetWayBack;
import io.pharos.protocol.internal.migration.PrepareWayBack;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.route.TopicConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a broker group for Apache RocketMQ. It ends what spans the cluster, which is lanes and slots, and sets types and the fence. The
 * master reports the rest, and hands it over when it stops. Each step can be repeated, on any host. Not thread-safe.
 */
public final class GoingBack {
    /** The reason of its fence. */
    private static final String FENCE = "go-back";

    private static final String TYPE = "message.type";
    private static final int MAX_NAMES = 20;
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** Clients refresh their routes every 30 s. */
    private static final Duration QUIET_PERIOD = Duration.ofSeconds(35);

    private final BrokerClient broker;
    private final AdminClient client;
    private final FenceAdmin fences;
    private final @Nullable Integer apacheVersion;

    /**
     * What the way back means now.
     *
     * @param ready whether Apache RocketMQ may take over
     * @param steps what the command and the stop have yet to do
     * @param pending what consumers must finish first
     * @param losses what needs the operator
     * @param differences what Apache RocketMQ does differently
     */
    public record Report(
            String broker,
            boolean ready,
            List<String> steps,
            List<String> pending,
            List<String> losses,
            List<String> differences) {}

    /** {@code apacheVersion} is the major version that is to take over; null if the operator has not named it. */
    public GoingBack(BrokerClient broker, @Nullable Integer apacheVersion) {
        this.apacheVersion = apacheVersion;
        this.broker = broker;
        client = broker.client();
        fences = new FenceAdmin(client);
    }

    /** Whether the group has gone back already. */
    public boolean runsApache() {
        return ApacheFeatures.isApache(broker.config());
    }

    /** The command that brings the producers back; empty if they return by themselves. */
    public Optional<String> resumeCommand() {
        if (!Permissions.canWrite(broker.permission())) {
            return Optional.of("pharos undrain " + broker.name());
        }
        return isFenced() ? Optional.of("pharos fence lift " + broker.name()) : Optional.empty();
    }

    private boolean isFenced() {
        return client.nameServers().stream().anyMatch(address -> fences.has(address, broker.name(), null));
    }

    /** Changes nothing. */
    public Report preview() {
        return report(false);
    }

    private GetWayBack.Report own() {
        return broker.read(new GetWayBack(), GetWayBack.Report::decode);
    }

    private Report report(boolean acceptsLosses) {
        GetWayBack.Report own = own();
        List<String> steps = new ArrayList<>();
        List<String> losses = textsOf(own, GetWayBack.Kind.LOSS);
        Scope cluster = new Scope(broker.ref().cluster(), List.of());
        Roster members = Survey.of(client, cluster, BrokerClient::ref).members();
        add(
                losses,
                "the cluster-wide changes that a group has missed while it is down, because Apache RocketMQ cannot pass them on; start ",
                members.missing(cluster).stream().map(RosterEntry::name).toList(),
                " first");
        losses.addAll(ClusterCatalog.risksOfRemoving(members, broker.name()));
        losses.addAll(lossesOfVersion());
        List<String> lanes = lanes();
        add(steps, "delete the lanes ", lanes, ", which hands their messages back");
        add(losses, "the lanes ", lanes.stream().filter(this::isRunning).toList(), " have consumers; stop them");
        add(steps, "end the slots of the topics ", new KeyMoves(client).withSlotsAt(broker), "");
        add(
                steps,
                "give the type MIXED to the topics ",
                untyped(broker).stream().map(TopicConfig::name).toList(),
                "");
        List<String> pending = textsOf(own, GetWayBack.Kind.WAIT);
        boolean ready = own.prepared() && steps.isEmpty() && pending.isEmpty() && (acceptsLosses || losses.isEmpty());
        if (!own.prepared()) {
            steps.add("fence " + broker.name());
        }
        textsOf(own, GetWayBack.Kind.STEP).forEach(what -> steps.add("at the stop, hand over " + what));
        return new Report(broker.name(), ready, steps, pending, losses, differences(own));
    }

    /** Each major version ignores the other's access control, and would admit everybody. */
    private List<String> lossesOfVersion() {
        List<String> losses = new ArrayList<>();
        if (apacheVersion == null) {
            return losses;
        }
        KeyValues config = broker.config();
        if (apacheVersion == 4) {
            if (config.isTrue("authenticationEnabled")) {
                losses.add("the users, because version 4 ignores authenticationEnabled; go back to version 5");
            }
            if (broker.runtime().stats().number("timerCongestNum") > 0) {
                losses.add(
                        "the timed messages, because version 4 has no timers; wait for them, or use 'pharos drain --handover'");
            }
            add(
                    losses,
                    "the batch topics ",
                    broker.topics().values().stream()
                            .filter(TopicType::isBatched)
                            .map(TopicConfig::name)
                            .toList(),
                    ", whose queues version 4 cannot read; delete them, or go back to version 5");
        } else if (config.isTrue("aclEnable") && !config.isTrue("authenticationEnabled")) {
            losses.add(
                    "the accounts of ACL 1.0, because version 5.5 ignores aclEnable; create users with 'pharos acl import'");
        }
        return losses;
    }

    private List<String> differences(GetWayBack.Report own) {
        List<String> all = new ArrayList<>();
        OrderedTopics.warningFor(broker, null).ifPresent(all::add);
        add(
                all,
                "Apache RocketMQ's proxy places the keys of the topics ",
                KeyMoves.unifiedAt(broker),
                " by another formula than Pharos, so newer messages can overtake older ones; to prevent that, let their consumers"
                        + " catch up before gRPC producers use the proxy");
        add(all, "Slaves: ", broker.ref().slaves(), ". Stop them with the master, and give them its settings.");
        all.addAll(textsOf(own, GetWayBack.Kind.DIFFERENCE));
        return all;
    }

    private static List<String> textsOf(GetWayBack.Report report, GetWayBack.Kind kind) {
        return report.findings().stream()
                .filter(finding -> finding.kind() == kind)
                .map(GetWayBack.Finding::text)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static void add(List<String> lines, String before, List<String> names, String after) {
        if (!names.isEmpty()) {
            lines.add(before + Examples.of(names, MAX_NAMES) + after);
        }
    }

    private List<String> lanes() {
        return broker.groups().values().stream()
                .filter(group -> LaneSettings.of(group) != null)
                .map(GroupConfig::name)
                .toList();
    }

    private boolean isRunning(String group) {
        return broker.members(group).isPresent() || broker.hasPopConsumers(group);
    }

    /** Pharos accepts every kind of message for such a topic, and Apache RocketMQ's proxy only ordinary ones. */
    private static List<TopicConfig> untyped(BrokerClient at) {
        return at.topics().values().stream()
                .filter(topic -> ResourceNames.isUserTopic(topic.name(), at.ref()))
                .filter(topic ->
                        topic.attributes().getOrDefault(TYPE, "UNSPECIFIED").equals("UNSPECIFIED"))
                .toList();
    }

    /**
     * Prepares the group, and waits until it is ready or the deadline has passed.
     *
     * @param force whether the operator accepts the losses
     */
    public Report run(Duration deadline, boolean force, Consumer<String> progress) throws InterruptedException {
        for (String lane : lanes()) {
            requireSuccess(new GroupAdmin(client).delete(broker.ref().cluster(), lane));
            progress.accept("Deleted the lane " + lane + ".");
        }
        new KeyMoves(client).endSlotsAt(broker);
        setTypes();
        boolean wasFenced = isFenced();
        if (!client.nameServers().stream().allMatch(address -> fences.has(address, broker.name(), null))) {
            requireSuccess(fences.set(broker.name(), null, FENCE, null));
            progress.accept("Fenced " + broker.name() + ".");
        }
        broker.call(new PrepareWayBack(true));
        if (!wasFenced
                && broker.topics().values().stream()
                        .anyMatch(topic -> LiteTopics.isParent(topic) || TopicType.isBatched(topic))) {
            progress.accept("Waiting until the producers of lite and batch topics have left.");
            client.poller().sleep(QUIET_PERIOD);
        }
        long startNanos = client.clock().monotonicNanos();
        Report report = report(force);
        if (!report.pending.isEmpty()) {
            progress.accept("Waiting for " + String.join("; ", report.pending) + ".");
        }
        while (!report.pending.isEmpty() && client.clock().monotonicNanos() - startNanos < deadline.toNanos()) {
            client.poller().sleep(POLL_INTERVAL);
            report = report(force);
        }
        return report;
    }

    /** The proxy asks any one broker of a topic for its type, so all get it. This group is last, as its topics say what is left to do. */
    private void setTypes() {
        Set<String> names = untyped(broker).stream().map(TopicConfig::name).collect(Collectors.toSet());
        if (names.isEmpty()) {
            return;
        }
        Survey.of(
                        client,
                        new Scope(broker.ref().cluster(), List.of()),
                        other -> other.name().equals(broker.name()) || setTypes(other, names))
                .failures()
                .forEach(failure -> client.warn(
                        "the topics on " + failure.target() + " have not got their type: " + failure.detail()));
        setTypes(broker, names);
    }

    private static boolean setTypes(BrokerClient at, Set<String> names) {
        untyped(at).stream()
                .filter(topic -> names.contains(topic.name()))
                .forEach(topic -> at.putTopic(topic.withAttributes(Map.of(TYPE, "MIXED"))));
        return true;
    }

    /** Lets the group go on with Pharos. A fence that somebody else has set stays. */
    public void abort() {
        // Apache RocketMQ's name server keeps no reason, so its stop of writes counts as this command's while the group
        // is prepared.
        boolean mayBeWiped =
                client.gather(client.nameServers(), fences::fencesOf).value().containsValue(Optional.empty())
                        && own().prepared();
        if (mayBeWiped
                || fences.list(client.nameServers()).value().stream()
                        .anyMatch(fence -> fence.isOn(broker.name(), null)
                                && fence.reason().equals(FENCE))) {
            requireSuccess(new OrderedStops(client).liftFence(broker.name(), null));
        }
        broker.call(new PrepareWayBack(false));
    }

    private static void requireSuccess(List<Outcome> outcomes) {
        outcomes.stream().filter(outcome -> !outcome.ok()).findFirst().ifPresent(failure -> {
            throw AdminException.rejected(failure.target() + ": " + failure.detail() + "; then run this command again");
        });
    }
}
