package io.pharos.broker.state.access;

import io.pharos.broker.config.AccessKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.Authorization;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.request.Stage;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.AuthorizeChange;
import io.pharos.protocol.internal.access.CheckAccess;
import io.pharos.protocol.internal.access.DeleteAcl;
import io.pharos.protocol.internal.access.GetAcl;
import io.pharos.protocol.internal.access.ListAcls;
import io.pharos.protocol.internal.access.ListDenials;
import io.pharos.protocol.internal.access.ListUsers;
import io.pharos.protocol.internal.access.PutAcl;
import io.pharos.protocol.internal.access.RotateSecret;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.internal.migration.GetWayBack;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Gate;
import io.pharos.remoting.frontend.internal.VerifiedConnection;
import io.pharos.server.AccessSetup;
import io.pharos.server.access.AccessRules;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Users and their rights: the replicated table, its requests, and the checks of all other requests. */
public final class AccessFeature implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(AccessFeature.class);
    /** As long as the first registration may take, so that waiting for both delays no start. */
    private static final Duration FIRST_USERS_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration REFRESH_PERIOD = Duration.ofSeconds(2);

    private final FeatureContext context;
    private final StorageFeature storage;
    private final AccessControl access;
    private final UserService users;
    private final FirstUsers firstUsers;
    private final RequestChecks checks;
    private final AccessRules rules;
    private final Map<Integer, RequestDescriptor<?>> descriptors = new ConcurrentHashMap<>();
    private final AtomicBoolean storing = new AtomicBoolean();

    /** {@code lookups} reads records from the disk. */
    public AccessFeature(
            FeatureContext context, StorageFeature storage, AccessControl access, AccessSetup setup, Executor lookups) {
        this.context = context;
        this.storage = storage;
        this.access = access;
        rules = setup.rules();
        users = new UserService(access, setup, storage.state(), context.memory(), context.clock());
        firstUsers = new FirstUsers(access, setup, context);
        checks = new RequestChecks(access, context.config().get(), storage.store(), lookups);
    }

    @Override
    public void contribute(Contributions broker) {
        access.extensionPoints().forEach(broker::extensionPoint);
        broker.state(users.component());
        broker.wayBack(wayBack());
        Stream<RequestDescriptor<?>> changes = Stream.<RequestSpec<?>>of(
                        UserRequest.CREATE,
                        UserRequest.UPDATE,
                        UserRequest.DELETE,
                        PutAcl.CREATE,
                        PutAcl.UPDATE,
                        DeleteAcl.SPEC,
                        AddUser.SPEC,
                        RotateSecret.SPEC)
                .map(spec ->
                        RequestDescriptor.operator(spec, Action.UPDATE).sentBy(Authorization.Audience.ADMINISTRATORS));
        Stream<RequestDescriptor<?>> queries = Stream.<RequestSpec<?>>of(
                        UserRequest.GET,
                        UserRequest.LIST,
                        GetAcl.SPEC,
                        ListAcls.SPEC,
                        ListUsers.SPEC,
                        CheckAccess.SPEC,
                        ListDenials.SPEC)
                .map(RequestDescriptor::query);
        users.enter(
                broker.requests(Stream.of(
                                changes,
                                queries,
                                Stream.of(RequestDescriptor.replica(AuthorizeChange.SPEC, Action.GET)))
                        .<RequestDescriptor<?>>flatMap(each -> each)
                        .toArray(RequestDescriptor<?>[]::new)),
                broker.pool(Pool.ADMIN));
        broker.runtimeInfo(users::runtimeInfo);
        broker.metrics(metrics -> users.show(metrics.server()));
        broker.onRecover(users.protection()::checkAtStartup);
        broker.onRecover(users::requireKeyFile);
        AccessKeys.remarks(context.config().get()).forEach(remark -> LOG.warn("configuration remark=[{}]", remark));
        if (access.isEnabled()) {
            warnOfApacheUsers();
            broker.onRecover(() -> firstUsers.start(storage.store().logEnd() == 0));
            broker.onStart(this::warnOfHiddenUsers);
            broker.authentication((descriptor, plane) -> {
                descriptors.put(descriptor.spec().code(), descriptor);
                return users.protection()
                        .gate(descriptor, checks.gate(descriptor, checks.withOwnViews(descriptor, plane, rules)));
            });
            broker.stage(Stage.AUTHORIZE, checks::step);
        } else {
            broker.authentication(users.protection()::gate);
        }
        if (access.isEnabled() || access.allowsWeakerAccess()) {
            broker.onStart(() -> context.background().every(REFRESH_PERIOD, () -> refresh(broker.pool(Pool.ADMIN))));
        }
    }

    private WayBack wayBack() {
        BooleanSupplier authenticates =
                () -> AccessKeys.authenticates(context.config().get());
        return users.component()
                .wayBack()
                .statedIf(authenticates)
                .checking(
                        GetWayBack.Kind.LOSS,
                        () -> authenticates.getAsBoolean()
                                        && context.config().get().get(AccessKeys.REPORT_ONLY)
                                ? List.of(
                                        "the requests that only accessReportOnly=true admits; see 'pharos acl denials', and end that mode")
                                : List.of());
    }

    private void warnOfApacheUsers() {
        Path directory = context.config().get().configFolder().resolve("users");
        if (storage.isFromApache() && Files.isDirectory(directory)) {
            LOG.warn(
                    "the users of Apache RocketMQ are not read from its store, copy them with 'pharos acl import' directory=[{}]",
                    directory);
        }
    }

    private void warnOfHiddenUsers() {
        List<String> hidden = users.hiddenUsers();
        if (!hidden.isEmpty()) {
            LOG.warn(
                    "a credential or ACL 1.0 account has the name of a user, so that user's own secret and rights do not apply users=[{}]",
                    Quoted.bounded(String.join(",", hidden)));
        }
    }

    private void refresh(Executor admin) {
        access.refresh();
        if ((firstUsers.isPending() || mustStore()) && !storing.getAndSet(true)) {
            try {
                CompletableFuture<Void> unused = CompletableFuture.runAsync(this::storeUsers, admin)
                        .whenComplete((done, failure) -> storing.set(false));
            } catch (RejectedExecutionException busy) {
                storing.set(false);
            }
        }
    }

    private boolean mustStore() {
        return storage.role().isMaster() && users.hasUnstoredConfiguration();
    }

    private void storeUsers() {
        firstUsers.refresh();
        if (mustStore()) {
            users.storeConfigured();
        }
    }

    /** Why this broker would refuse every user or admit everybody; null if it may serve. */
    public @Nullable String problem() {
        return users.problem();
    }

    /** Completes once a new store has its users. It gives up after a while, because a script may start the name servers only afterwards. */
    public CompletableFuture<Boolean> whenUsersApply() {
        return access.isEnabled()
                ? firstUsers.whenDecided().completeOnTimeout(false, FIRST_USERS_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                : CompletableFuture.completedFuture(true);
    }

    public UserFields userFields() {
        return users.fields();
    }

    public AccessControl control() {
        return access;
    }

    /** Checks a gRPC client's request that another group is to serve. Only this broker knows all of the client's addresses. */
    public void checkForwarded(VerifiedConnection client, Request request) {
        RequestDescriptor<?> descriptor = descriptors.get(request.spec().code());
        if (descriptor != null) {
            Command command = Command.request(request.spec().code(), 0, ExtFields.EMPTY, Command.NO_BODY);
            Gate gate = Objects.requireNonNull(checks.gate(descriptor, null));
            checks.checkForwarded(descriptor, request, new Exchange(client, command, gate.check(client, command)));
        }
    }
}
