package io.pharos.broker.admin.handler;

import io.pharos.broker.client.session.ClientsFeature;
import io.pharos.broker.client.session.Member;
import io.pharos.broker.consume.pop.PopFeature;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.state.group.Groups;
import io.pharos.protocol.broker.GroupTable;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.lane.LaneInheritance;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.options.Conflict;
import io.pharos.protocol.internal.options.Option;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.LogLimiter;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports each consumer that cannot keep its group's promise: in the response to its heartbeat, in the log and in a metric. The
 * consumer keeps running, because a refusal would stop the whole group when an operator sets an attribute.
 */
public final class MemberConflictsFeature implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(MemberConflictsFeature.class);

    private final Groups groups;
    private final ClientsFeature clients;
    private final PopFeature pops;
    private final LogLimiter logLimiter;

    // Guarded by this.
    private @Nullable DataVersion version;
    private Map<String, Set<Option>> options = Map.of();

    public MemberConflictsFeature(Groups groups, ClientsFeature clients, PopFeature pops, LogLimiter logLimiter) {
        this.groups = groups;
        this.clients = clients;
        this.pops = pops;
        this.logLimiter = logLimiter;
    }

    @Override
    public void contribute(Contributions broker) {
        broker.requests().intercept(HeartBeat.SPEC.code(), (request, exchange, handler) -> {
            long connection = exchange.connection().id();
            return handler.get().thenApply(reply -> withConflict(reply, connection));
        });
        broker.metrics(metrics -> metrics.gauges(
                "pharos_group_conflicting_members",
                "Consumers to which their group's attributes cannot apply.",
                List.of("consumer_group"),
                gauge -> optionsByGroup().forEach((group, own) -> {
                    long count = Stream.ofNullable(clients.registry().group(group))
                            .flatMap(online -> online.members().stream())
                            .filter(member -> conflictOf(member, own).isPresent())
                            .count();
                    if (count > 0) {
                        gauge.call((double) count, group);
                    }
                })));
    }

    /** Only the groups that have attributes or lanes. */
    private synchronized Map<String, Set<Option>> optionsByGroup() {
        GroupTable table = groups.table();
        if (!table.dataVersion().equals(version)) {
            version = table.dataVersion();
            options = new HashMap<>();
            table.groups().values().stream()
                    .filter(group -> !group.attributes().isEmpty())
                    .forEach(group -> {
                        add(group.name(), Option.of(LaneInheritance.apply(group, table.groups()::get)));
                        Stream.ofNullable(LaneSettings.of(group)).forEach(lane -> add(lane.base(), Option.of(lane)));
                    });
        }
        return options;
    }

    private void add(String group, Set<Option> more) {
        options.computeIfAbsent(group, first -> EnumSet.noneOf(Option.class)).addAll(more);
    }

    private Reply withConflict(Reply reply, long connection) {
        for (Map.Entry<String, Set<Option>> group : optionsByGroup().entrySet()) {
            Member member = clients.registry().member(group.getKey(), connection);
            Conflict conflict =
                    member == null ? null : conflictOf(member, group.getValue()).orElse(null);
            if (member != null && conflict != null) {
                if (logLimiter.allows()) {
                    LOG.warn(
                            "consumer cannot keep its group's promise group=[{}] clientId=[{}] reason=[{}]",
                            group.getKey(),
                            Quoted.bounded(member.clientId()),
                            conflict.text());
                }
                ExtFields.Builder fields = ExtFields.builder().put(Conflict.HEARTBEAT_FIELD, conflict.text());
                reply.ext().forEach(fields::put);
                return new Reply(reply.code(), reply.remark(), fields.build(), reply.body());
            }
        }
        return reply;
    }

    private Optional<Conflict> conflictOf(Member member, Set<Option> own) {
        Set<Option> ways = EnumSet.noneOf(Option.class);
        if (member.membership().isBroadcasting()) {
            ways.add(Option.BROADCASTING);
        }
        if (clients.locks().isAnyHeld(member.membership().group())) {
            ways.add(Option.ORDERLY);
        }
        if (member.subscriptions().keySet().stream()
                .anyMatch(topic -> !topic.startsWith(Names.RETRY) && pops.pulls(member, topic))) {
            ways.add(Option.PULLING);
        }
        return ways.stream().flatMap(way -> Conflict.between(own, way).stream()).findFirst();
    }
}
