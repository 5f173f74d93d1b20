package io.pharos.broker.admin.handler;

import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.ConsumerGroup;
import io.pharos.broker.client.session.Member;
import io.pharos.broker.config.BrokerIdentity;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.MessageLookup;
import io.pharos.broker.storage.store.MessageLookup.Scope;
import io.pharos.protocol.broker.CollectConsumerStatus;
import io.pharos.protocol.broker.ConsumeMessageDirectly;
import io.pharos.protocol.broker.GetConsumerRunningInfo;
import io.pharos.protocol.broker.GetConsumerStatus;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.RequestTable;
import io.pharos.store.MessageStore;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Relays admin requests to consumers, which only the broker can reach. No thread waits for their responses. */
final class RelayHandlers {
    private static final Logger LOG = LoggerFactory.getLogger(RelayHandlers.class);

    /** Source: Apache RocketMQ's {@code Broker2Client}. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);

    private final Clients clients;
    private final MessageLookup lookup;
    private final Topics topics;
    private final Groups groups;
    private final BrokerIdentity identity;

    /** Creates the handlers. */
    RelayHandlers(Clients clients, MessageStore store, Topics topics, Groups groups, BrokerIdentity identity) {
        this.clients = clients;
        lookup = new MessageLookup(store);
        this.topics = topics;
        this.groups = groups;
        this.identity = identity;
    }

    /**
     * Registers the handlers.
     *
     * @param admin runs all of them, because they may read from disk
     */
    void enter(RequestTable.Builder table, Executor admin) {
        table.on(admin, ConsumeMessageDirectly.SPEC, (request, exchange) -> consume(request))
                .on(admin, GetConsumerRunningInfo.SPEC, (request, exchange) -> runningInfo(request))
                .on(admin, CollectConsumerStatus.SPEC, (request, exchange) -> status(request));
    }

    private CompletionStage<Reply> consume(ConsumeMessageDirectly request) {
        Member member = member(request.consumerGroup(), String.valueOf(request.clientId()));
        MessageRecord record = record(String.valueOf(request.msgId()));
        TopicConfig topic = topics.find(record.topic());
        GroupConfig config = groups.find(request.consumerGroup());
        ConsumeMessageDirectly relayed = new ConsumeMessageDirectly(
                request.consumerGroup(),
                request.clientId(),
                request.msgId(),
                identity.name(),
                request.topic(),
                topic == null ? null : (Integer) topic.sysFlag(),
                config == null ? null : (Integer) config.groupSysFlag(),
                record.bytes());
        return relay(member, request.consumerGroup(), relayed);
    }

    private CompletionStage<Reply> runningInfo(GetConsumerRunningInfo request) {
        return relay(member(request.consumerGroup(), request.clientId()), request.consumerGroup(), request);
    }

    private Member member(String group, String clientId) {
        ConsumerGroup members = clients.group(group);
        Member member = members == null ? null : members.named(clientId);
        if (member == null) {
            throw notOnline(group, clientId);
        }
        return member;
    }

    /** Sends a request to a member of a group, and returns its response unchanged. */
    private static CompletionStage<Reply> relay(Member member, String group, Request request) {
        return member.connection().call(request, CALL_TIMEOUT).handle((response, failure) -> {
            if (response == null) {
                throw new RequestFailed(
                        ResponseCode.CONSUME_MSG_TIMEOUT,
                        "consumer <" + Quoted.bounded(group) + "> <" + Quoted.bounded(member.clientId())
                                + "> has not answered: " + failure);
            }
            return new Reply(response.code(), response.remark(), response.ext(), response.body());
        });
    }

    private MessageRecord record(String id) {
        MessageId parsed;
        try {
            parsed = MessageId.parse(id);
        } catch (IllegalArgumentException wrong) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "msgId[" + Quoted.bounded(id)
                            + "] refused: the offset message id is wanted, of 32 or 56 hexadecimal " + "characters");
        }
        return lookup.at(parsed.physicalOffset(), Scope.UNEXPIRED)
                .orElseThrow(() -> new RequestFailed(
                        ResponseCode.QUERY_NOT_FOUND,
                        "msgId[" + id + "] not found: no message begins at offset " + parsed.physicalOffset()
                                + " any more, or it is another broker's"));
    }

    private CompletionStage<Reply> status(CollectConsumerStatus request) {
        String wanted = request.clientId();
        ConsumerGroup group = clients.group(request.group());
        Collection<Member> members = group == null ? List.of() : group.members();
        if (wanted != null && !wanted.isBlank()) {
            members = members.stream()
                    .filter(member -> member.clientId().equals(wanted))
                    .toList();
        }
        if (members.isEmpty()) {
            throw wanted == null || wanted.isBlank()
                    ? new RequestFailed(
                            ResponseCode.SYSTEM_ERROR,
                            "No Any Consumer online in the consumer group: [" + Quoted.bounded(request.group()) + "]")
                    : notOnline(request.group(), wanted);
        }
        SortedMap<String, SortedMap<MessageQueue, Long>> offsets = new ConcurrentSkipListMap<>();
        GetConsumerStatus query = new GetConsumerStatus(request.topic(), request.group());
        CompletableFuture<?>[] responses = members.stream()
                .map(member -> member.connection().call(query, STATUS_TIMEOUT).handle((response, failure) -> {
                    collectStatus(member.clientId(), response, failure, offsets);
                    return true;
                }))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(responses)
                .thenApply(all -> Reply.ok(new CollectConsumerStatus.Answer(new TreeMap<>(offsets)).encode()));
    }

    /** A client that does not respond is omitted, so that it is not mistaken for one without offsets. */
    private static void collectStatus(
            String clientId,
            @Nullable Command response,
            @Nullable Throwable failure,
            SortedMap<String, SortedMap<MessageQueue, Long>> offsets) {
        String reason = String.valueOf(failure);
        if (response != null) {
            try {
                if (response.code() == ResponseCode.SUCCESS) {
                    offsets.put(clientId, CollectConsumerStatus.Answer.decodeClient(response.body()));
                    return;
                }
                reason = "code " + response.code();
            } catch (RequestFailed unreadable) {
                reason = unreadable.remark();
            }
        }
        LOG.info("no consumer status client=[{}] reason=[{}]", Quoted.bounded(clientId), reason);
    }

    private static RequestFailed notOnline(String group, String clientId) {
        return new RequestFailed(
                ResponseCode.SYSTEM_ERROR,
                "The Consumer <" + Quoted.bounded(group) + "> <" + Quoted.bounded(clientId) + "> not online");
    }
}
