package io.pharos.broker.admin.handler;

import static io.pharos.remoting.Handler.answering;

import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.ConsumerGroup;
import io.pharos.broker.core.request.CatalogConnection;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateGroups;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.GetAllGroupConfig;
import io.pharos.protocol.broker.GetGroupConfig;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.GroupForbidden;
import io.pharos.protocol.broker.GroupTable;
import io.pharos.protocol.broker.QueryTopicConsumeByWho;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.DeleteGroups;
import io.pharos.protocol.internal.options.LanePromotion;
import io.pharos.protocol.internal.view.GroupPreview;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.RequestTable;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;

/** Handles admin requests that query or change subscription groups. */
final class GroupHandlers {
    private final Groups groups;
    private final Topics topics;
    private final Deletions deletions;
    private final Offsets offsets;
    private final Clients clients;
    private final ChangePolicy policy;

    /** Creates the handlers with a policy for creating and changing groups. */
    GroupHandlers(
            Groups groups, Topics topics, Deletions deletions, Offsets offsets, Clients clients, ChangePolicy policy) {
        this.policy = policy;
        this.groups = groups;
        this.topics = topics;
        this.deletions = deletions;
        this.offsets = offsets;
        this.clients = clients;
    }

    /**
     * Registers the handlers.
     *
     * @param admin runs all of them, because they take long or block on disk I/O
     */
    void enter(RequestTable.Builder table, Executor admin) {
        table.on(admin, CreateGroup.SPEC, answering((request, exchange) -> put(List.of(request.group()), exchange)))
                .on(admin, CreateGroups.SPEC, answering((request, exchange) -> put(request.groups(), exchange)))
                .on(
                        admin,
                        DeleteGroup.SPEC,
                        answering((request, exchange) ->
                                delete(List.of(request.groupName()), request.cleanOffset(), exchange)))
                .on(
                        admin,
                        DeleteGroups.SPEC,
                        answering((request, exchange) -> delete(request.groups(), request.cleanOffset(), exchange)))
                .on(admin, GetAllGroupConfig.SPEC, answering((request, on) -> all(request)))
                .on(admin, GetGroupConfig.SPEC, answering(this::one))
                .on(admin, GroupForbidden.SPEC, answering(this::forbidden))
                .on(admin, QueryTopicConsumeByWho.SPEC, answering((request, on) -> consumers(request)));
    }

    private Reply put(List<GroupConfig> wanted, Exchange exchange) {
        boolean isExact = CatalogConnection.isSenderOf(exchange)
                || exchange.command().ext().get(LanePromotion.EXACT_FIELD) != null;
        List<Groups.Change> stored = groups.putAll(
                isExact
                        ? wanted
                        : wanted.stream()
                                .map(group -> LanePromotion.addTo(group, groups::find))
                                .toList(),
                changes ->
                        policy.check(exchange, changes.size(), changes.stream().anyMatch(one -> one.before() != null)));
        for (Groups.Change change : stored) {
            Audit.changed(
                    change.before() == null ? "group created" : "group changed",
                    change.after().name(),
                    Who.of(exchange),
                    change.before() == null ? "nothing" : AuditedChanges.of(change.before(), change.after()),
                    AuditedChanges.of(change.after(), change.before()));
        }
        return Reply.OK;
    }

    /** Offsets and pending retries stay unless {@code cleanOffset} is set, as in Apache RocketMQ. */
    private Reply delete(List<String> names, boolean cleanOffset, Exchange exchange) {
        for (String group : names) {
            if (groups.isSystem(group)) {
                throw new RequestFailed(
                        ResponseCode.INVALID_PARAMETER,
                        "group [" + Quoted.bounded(group) + "] is a system group and cannot be deleted");
            }
        }
        int online = 0;
        for (String group : names) {
            GroupConfig before = cleanOffset ? deletions.group(group) : deletions.groupKeepingOffsets(group);
            if (before != null) {
                Audit.changed("group deleted", group, Who.of(exchange), AuditedChanges.of(before, null), "nothing");
            }
            ConsumerGroup members = clients.group(group);
            online += members == null || !groups.mayCreate(group)
                    ? 0
                    : members.clientIds().size();
        }
        return online == 0
                ? Reply.OK
                : new Reply(
                        ResponseCode.SUCCESS,
                        online + " consumers of the group are online and will create it again; stop them"
                                + " first, or set autoCreateSubscriptionGroup=false",
                        ExtFields.EMPTY,
                        Command.NO_BODY);
    }

    private Reply all(GetAllGroupConfig request) {
        GroupTable table = groups.table();
        SortedMap<String, GroupConfig> page = request.page().of(new TreeMap<>(table.groups()), table.dataVersion());
        Map<String, Map<String, Integer>> forbidden = new TreeMap<>(table.forbidden());
        forbidden.keySet().retainAll(page.keySet());
        return Reply.ok(
                new GetAllGroupConfig.Answer(table.groups().size()).toExt(),
                new GroupTable(table.dataVersion(), page, forbidden).encode());
    }

    /** Creates an unknown group where automatic creation is on: the Proxy queries a group before its first use. */
    private Reply one(GetGroupConfig request, Exchange exchange) {
        if (!groups.contains(request.group()) && groups.mayCreate(request.group())) {
            if (GroupPreview.isRequested(exchange.command().ext())) {
                return Reply.ok(GroupConfig.of(request.group()).encode());
            }
            groups.checkCreatable(request.group());
            policy.check(exchange, 1, false);
            groups.createAll(List.of(request.group()));
        }
        return Reply.ok(existing(request.group()).encode());
    }

    private GroupConfig existing(String group) {
        GroupConfig config = groups.find(group);
        if (config == null) {
            throw new RequestFailed(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "No group in this broker: [" + Quoted.bounded(group) + "]");
        }
        return config;
    }

    private Reply forbidden(GroupForbidden request, Exchange exchange) {
        String group = existing(request.group()).name();
        Boolean wanted = request.readable();
        if (wanted != null && topics.find(request.topic()) == null) {
            throw new RequestFailed(
                    ResponseCode.TOPIC_NOT_EXIST, "topic[" + Quoted.bounded(request.topic()) + "] not exist");
        }
        if (wanted != null && groups.setReadable(group, request.topic(), wanted)) {
            Audit.changed(
                    "group's read permission changed",
                    group + " of topic " + request.topic(),
                    Who.of(exchange),
                    wanted ? "forbidden" : "allowed",
                    wanted ? "allowed" : "forbidden");
        }
        boolean readable = groups.mayRead(group, request.topic());
        return Reply.ok(new GroupForbidden.Answer(group, request.topic(), readable).encode());
    }

    private Reply consumers(QueryTopicConsumeByWho request) {
        SortedSet<String> names = new TreeSet<>(offsets.groupsOf(request.topic()));
        clients.groups().forEach((name, group) -> {
            if (group.subscriptions().containsKey(request.topic())) {
                names.add(name);
            }
        });
        return Reply.ok(new QueryTopicConsumeByWho.Answer(names).encode());
    }
}
