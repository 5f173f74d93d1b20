package io.pharos.broker.state.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.broker.config.AccessKeys;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.Authorization;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.request.Resource;
import io.pharos.broker.storage.store.MessageLookup;
import io.pharos.broker.storage.store.MessageLookup.Scope;
import io.pharos.protocol.broker.GetAllConsumerOffset;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.Acl;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.group.CheckGroupDeletion;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.view.OwnView;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Gate;
import io.pharos.remoting.Interceptor;
import io.pharos.remoting.frontend.internal.VerifiedConnection;
import io.pharos.server.access.AccessRules;
import io.pharos.server.access.Plane;
import io.pharos.server.config.Settings;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds each request's gate and its step of the stage {@code AUTHORIZE} from its descriptor. */
final class RequestChecks {
    /** These settings open the broker, so Update on the cluster does not suffice to change them. */
    private static final Set<String> SUPER_USER_KEYS =
            Set.of(AccessKeys.REPORT_ONLY.name(), ReplicationKeys.HA_ALLOW.name());

    private static final String TOOLS_GROUP = "TOOLS_CONSUMER";
    private static final String RESEND_GROUP = "PHAROS_DLQ_RESEND";

    private final AccessControl access;
    private final MessageStore store;
    private final MessageLookup messages;
    private final Executor lookups;
    private final Set<Integer> unauthenticated;
    private final Set<Integer> unauthorized;

    /** {@code lookups} reads records from the disk. */
    RequestChecks(AccessControl access, Settings config, MessageStore store, Executor lookups) {
        this.access = access;
        this.store = store;
        messages = new MessageLookup(store);
        this.lookups = lookups;
        unauthenticated = AccessKeys.codes(config, AccessKeys.UNAUTHENTICATED);
        unauthorized = AccessKeys.codes(config, AccessKeys.UNAUTHORIZED);
    }

    private static boolean isListed(Set<Integer> whitelist, RequestDescriptor<?> descriptor) {
        return descriptor.authorization().audience() == Authorization.Audience.USERS
                && whitelist.contains(descriptor.spec().code());
    }

    /** Verifies the signature after the rule of the plane, and before the request is decoded. */
    @Nullable
    Gate gate(RequestDescriptor<?> descriptor, @Nullable Gate plane) {
        Authorization.Audience audience = descriptor.authorization().audience();
        if (audience == Authorization.Audience.ANYBODY) {
            return plane;
        }
        boolean optional = isListed(unauthenticated, descriptor);
        return (connection, command) -> {
            if (plane != null) {
                String unused = plane.check(connection, command);
            }
            Authenticator.Result result = access.authenticator.authenticate(connection, command);
            Account account = result.account();
            Denial denial = result.denial();
            if (audience == Authorization.Audience.SERVERS
                    && account != null
                    && account.kind() != Account.Kind.SERVER) {
                denial = notAServer(account);
            }
            if (denial == null) {
                return Objects.requireNonNull(account).name();
            }
            if (audience == Authorization.Audience.ADMINISTRATORS) {
                throw access.refuse(denial, connection);
            }
            // In report-only mode, the stage reports a user's request, because it knows the resources.
            boolean later = audience == Authorization.Audience.USERS && (optional || access.isReportOnly());
            if (!later && !access.isBypassed(connection, command)) {
                access.enforce(denial, connection);
            }
            return null;
        };
    }

    /** The table of all offsets is on the broker plane, but a user's own view of it is a client's query. */
    @Nullable
    Gate withOwnViews(RequestDescriptor<?> descriptor, @Nullable Gate plane, AccessRules rules) {
        if (plane == null
                || !descriptor.spec().equals(GetAllConsumerOffset.SPEC)
                || isListed(unauthenticated, descriptor)) {
            return plane;
        }
        Gate clientPlane = rules.gate(descriptor.spec(), Plane.CLIENT);
        return (connection, command) -> {
            Gate gate = command.ext().get(OwnView.FIELD) != null && enforcesRights(connection, command)
                    ? clientPlane
                    : plane;
            return gate == null ? null : gate.check(connection, command);
        };
    }

    private boolean enforcesRights(Connection connection, Command command) {
        return access.evaluator.isAuthorizing() && !access.isReportOnly() && !access.isBypassed(connection, command);
    }

    private static Denial notAServer(Account account) {
        return Denial.unauthenticated(
                account.name(),
                Acl.subjectOf(account.name()) + " is not a server's credential. Give all servers the same"
                        + " innerClientAuthenticationCredentials.");
    }

    /** Checks the rights. Null if the gate has decided already. */
    @Nullable
    Interceptor step(RequestDescriptor<?> descriptor) {
        return switch (descriptor.authorization().audience()) {
            case ANYBODY, SERVERS -> null;
            case ADMINISTRATORS -> new Check(descriptor)::administer;
            case USERS -> new Check(descriptor)::serve;
        };
    }

    /** Checks the resources that a gRPC client's request names, before it is forwarded to another group. */
    void checkForwarded(RequestDescriptor<?> descriptor, Request request, Exchange exchange) {
        access.require(exchange, descriptor.plane(), new Check(descriptor).needsOf(descriptor.resourcesOf(request)));
    }

    /** The check of one kind of request. */
    private final class Check {
        private final RequestDescriptor<?> descriptor;
        private final Set<AclAction> actions;
        private final Set<AclAction> topicActions;
        private final boolean needsNoUser;
        private final boolean needsNoRights;

        Check(RequestDescriptor<?> descriptor) {
            this.descriptor = descriptor;
            Authorization<?> rules = descriptor.authorization();
            actions = Needs.actions(descriptor.action(), rules.alternatives());
            Action forTopics = rules.topicAction();
            topicActions = forTopics == null ? actions : Needs.actions(forTopics, Set.of());
            needsNoRights = isListed(unauthorized, descriptor);
            needsNoUser = isListed(unauthenticated, descriptor) && (needsNoRights || !access.evaluator.isAuthorizing());
        }

        List<Need> needsOf(List<Resource> resources) {
            return access.needs.of(resources, actions, topicActions);
        }

        /** The right on a dead letter topic suffices to list and count it, which the tools do in groups of their own. */
        private List<Resource> resourcesOf(Request request) {
            List<Resource> named = descriptor.resourcesOf(request);
            String topic = null;
            if (request instanceof PullMessage pull && pull.consumerGroup().equals(TOOLS_GROUP)) {
                topic = pull.topic();
            } else if (request instanceof QueryConsumerOffset query
                    && query.consumerGroup().equals(RESEND_GROUP)) {
                topic = query.topic();
            } else if (request instanceof GetGroupLag lag
                    && (lag.group().equals(TOOLS_GROUP) || lag.group().equals(RESEND_GROUP))) {
                topic = lag.topic();
            }
            return topic != null && topic.startsWith(Names.DEAD_LETTERS) ? List.of(Resource.topic(topic)) : named;
        }

        CompletionStage<Reply> administer(
                Request request, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
            Account account = access.accountOf(exchange);
            for (Need need : needsOf(descriptor.resourcesOf(request))) {
                Denial denial = account == null
                        ? access.unauthenticated(exchange, need)
                        : Evaluator.denial(
                                account,
                                need,
                                exchange.connection(),
                                comesFrom -> access.evaluator.byEntries(account, need, comesFrom));
                if (denial != null) {
                    throw access.refuse(denial, exchange.connection());
                }
            }
            return handler.get();
        }

        CompletionStage<Reply> serve(Request request, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
            if (request instanceof UpdateBrokerConfig update) {
                checkSettings(update, exchange);
            }
            Account account = access.accountOf(exchange);
            OwnView.Purpose purpose =
                    OwnView.purposeOf(request, exchange.command().ext());
            if (account != null && purpose != null && enforcesRights(exchange.connection(), exchange.command())) {
                return ownView(request, purpose, account, exchange, handler);
            }
            // The whitelists name remoting requests. They do not exempt the gRPC calls that are translated into those.
            boolean isRemoting = !(exchange.connection() instanceof VerifiedConnection);
            boolean exempt = needsNoRights && isRemoting;
            if (account == null && needsNoUser && isRemoting) {
                return handler.get();
            }
            List<Resource> resources = exempt ? List.of() : resourcesOf(request);
            List<Need> needs = needsOf(resources);
            access.require(exchange, descriptor.plane(), needs);
            if (request instanceof CheckGroupDeletion deletion && !exempt) {
                checkDeadLetters(deletion.group(), exchange);
            }
            if (request instanceof HeartBeat) {
                access.grants.register(access.grant(exchange, needs));
            }
            if (descriptor.authorization().waits()) {
                return access.grants.guard(access.grant(exchange, needs), handler.get());
            }
            OptionalLong offset = exempt ? OptionalLong.empty() : descriptor.recordOf(request);
            if (offset.isEmpty() || account == null || access.evaluator.isUnrestricted(account, descriptor.plane())) {
                return handler.get();
            }
            Supplier<CompletionStage<Reply>> checked = () -> {
                checkRecord(offset.getAsLong(), resources, exchange);
                return handler.get();
            };
            return store.isInMemory(offset.getAsLong())
                    ? checked.get()
                    : CompletableFuture.supplyAsync(checked, lookups).thenCompose(Function.identity());
        }

        private CompletionStage<Reply> ownView(
                Request request,
                OwnView.Purpose purpose,
                Account account,
                Exchange exchange,
                Supplier<CompletionStage<Reply>> whole) {
            Predicate<List<Need>> isAllowed =
                    needs -> access.evaluator.deny(account, needs, Plane.CLIENT, exchange.connection()) == null;
            boolean isForChange = purpose == OwnView.Purpose.CHANGE;
            if (isForChange && isAllowed.test(needsOf(descriptor.resourcesOf(request)))) {
                return whole.get();
            }
            Set<AclAction> any = isForChange
                    ? Set.of(AclAction.GET, AclAction.CREATE, AclAction.UPDATE, AclAction.DELETE)
                    : Set.of(AclAction.GET);
            OwnViews view = new OwnViews(
                    account.name(),
                    isForChange,
                    resource -> isAllowed.test(access.needs.of(List.of(resource), any, any)));
            String topic = exchange.command().ext().get(OwnView.TOPIC_FIELD);
            if (topic != null && !view.hasTopic(topic)) {
                access.require(exchange, Action.GET, Resource.topic(topic));
            }
            String group = exchange.command().ext().get(OwnView.GROUP_FIELD);
            if (group != null && !view.hasGroup(group)) {
                access.require(exchange, Action.GET, Resource.group(group));
            }
            return whole.get().thenApplyAsync(reply -> view.reduce(request, reply), lookups);
        }

        /**
         * A missing record is refused here, because one could be appended before the handler reads it. An expired one is
         * checked too, because some handlers accept it.
         */
        private void checkRecord(long offset, List<Resource> named, Exchange exchange) {
            Optional<MessageRecord> record = messages.at(offset, Scope.INCLUDING_EXPIRED);
            if (record.isEmpty() && !access.isReportOnly() && !isSendBackOfDeleted(offset)) {
                throw new RequestFailed(ResponseCode.SYSTEM_ERROR, "can not find message by the offset, " + offset);
            }
            record.ifPresent(found -> access.require(
                    exchange,
                    descriptor.plane(),
                    needsOf(Stream.concat(named.stream(), Stream.of(MessageLookup.resourceOf(found)))
                            .toList())));
        }

        /** Its handler stores nothing. After an error, the client would store a retry of the deleted message itself. */
        private boolean isSendBackOfDeleted(long offset) {
            return descriptor.spec().equals(SendBack.SPEC)
                    && store.recordAt(offset).filter(messages::isDeleted).isPresent();
        }
    }

    /** A broker without dead letters would accept the deletion, and the catalog would then delete them here too. */
    private void checkDeadLetters(String group, Exchange exchange) {
        String topic = Names.DEAD_LETTERS + group;
        if (store.hasQueue(topic, 0) || exchange.command().ext().get(CheckGroupDeletion.PARTIAL_FIELD) != null) {
            access.require(exchange, Action.DELETE, Resource.topic(topic));
        }
    }

    private void checkSettings(UpdateBrokerConfig update, Exchange exchange) {
        Properties settings = new Properties();
        try {
            settings.load(
                    new StringReader(UTF_8.decode(update.body().duplicate()).toString()));
        } catch (IOException | IllegalArgumentException malformed) {
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, "the update is not in the format of a properties file");
        }
        Account account = access.accountOf(exchange);
        for (String key : settings.stringPropertyNames()) {
            if (SUPER_USER_KEYS.contains(key.strip()) && (account == null || !account.isSuper())) {
                throw new RequestFailed(ResponseCode.NO_PERMISSION, "only a super user may change " + key.strip());
            }
        }
    }
}
