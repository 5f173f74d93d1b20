package io.pharos.broker.admin.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.pharos.broker.core.memory.CreationRequests;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.memory.OwnerCounts;
import io.pharos.broker.core.memory.TableLimit;
import io.pharos.broker.state.access.UserFields;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.group.PurgeTopic;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.quota.DeleteQuota;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.remoting.Exchange;
import io.pharos.server.access.Plane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Serves the requests of cluster-wide commands, and records those that the broker accepts. Thread-safe; blocks. */
final class TaggedRequests {
    /** Keeps a wrong stamp from using up the range of all later ones. */
    private static final Duration MAX_LEAD = Duration.ofDays(365_000);

    private static final int MAX_TAG_CHARS = 16_384;
    private static final int ENTRY_BYTES = 400;

    private final CatalogSources sources;
    private final BrokerTables tables;
    private final ChangeRecorder recorder;
    private final CatalogMembers members;
    private final MemoryAccount memory;
    private final OwnerCounts byCreator = new OwnerCounts();
    private final TableLimit limit;

    /** The request to serve, and the fields that it sets in each of its subjects. */
    private record Edit(Request request, List<Key> keys, Set<String> fields) {}

    TaggedRequests(CatalogSources sources, BrokerTables tables, ChangeRecorder recorder, CatalogMembers members) {
        this.sources = sources;
        this.tables = tables;
        this.recorder = recorder;
        this.members = members;
        memory = sources.context()
                .memory()
                .open("catalog", MemoryBudget.Kind.STORED, 1)
                .countBy(recorder.catalog()::retainedBytes);
        limit = memory.report(new TableLimit(
                new TableLimit.Description(
                        "catalog",
                        "catalog entries",
                        "reuse the names of topics, groups and users, because a deleted name keeps its entry"),
                () -> Catalog.MAX_ENTRIES,
                recorder.catalog()::size,
                "creator",
                byCreator));
    }

    /** A client that may only create topics and groups by using them cannot speak for the cluster. */
    CompletionStage<Reply> intercept(Request request, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
        ChangeTag tag = ChangeTag.from(exchange.command().ext());
        if (tag == null
                || !sources.isMaster()
                || !sources.access().rules().admits(Plane.OPERATOR, exchange.connection(), exchange.command())) {
            return handler.get();
        }
        long maxMillis = Math.max(
                sources.context().clock().wallMillis() + MAX_LEAD.toMillis(),
                ChangeTag.millisOf(recorder.catalog().latest()) + 1);
        if (tag.stamp() <= 0
                || ChangeTag.millisOf(tag.stamp()) > maxMillis
                || tag.toString().length() > MAX_TAG_CHARS) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    ChangeTag.FIELD + " is too long, or its stamp is out of range; check the brokers' clocks");
        }
        synchronized (recorder) {
            Edit edit = editOf(request, tag);
            String creator = CreationRequests.ownerOf(
                    exchange.credential(), exchange.connection().host());
            if (!isRecordable(edit, tag, creator)) {
                return handler.get();
            }
            int before = recorder.catalog().size();
            Reply reply = serve(edit, tag, exchange);
            byCreator.add(creator, recorder.catalog().size() - before);
            return CompletableFuture.completedFuture(reply);
        }
    }

    /** A full catalog stops no revocation, and no change that reaches every group directly. */
    private boolean isRecordable(Edit edit, ChangeTag tag, String creator) {
        if (edit.keys.isEmpty()) {
            return false;
        }
        Key first = edit.keys.get(0);
        boolean isUser = first.kind() == CatalogKind.USER;
        if (isUser
                && edit.fields.contains(UserFields.SECRET)
                && !sources.users().exportsSecrets()) {
            return false;
        }
        Catalog catalog = recorder.catalog();
        // Entries stay for good, and a restart resets the counts. So only the changes that need an entry may use the
        // reserve.
        boolean hasRoom = tag.required()
                ? limit.hasRoomFor(creator, 1) && memory.hasRoomFor(ENTRY_BYTES, limit.usedBy(creator) * ENTRY_BYTES)
                : catalog.size() < Catalog.MAX_ENTRIES && memory.hasRoomFor(ENTRY_BYTES);
        boolean fits = hasRoom
                || (isUser && tables.read(first) != null)
                || edit.keys.stream().allMatch(key -> catalog.get(key).latest() > 0);
        if (!fits && tag.required()) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    first + " was not changed: a broker group is down, and the catalog is full with " + catalog.size()
                            + " entries (at most " + Catalog.MAX_ENTRIES
                            + ", within the memory budget), and " + limit.holding(creator)
                            + "; start or remove that group, and run the command again");
        }
        return fits;
    }

    private Reply serve(Edit edit, ChangeTag tag, Exchange exchange) {
        Request request = edit.request;
        List<Reply> replies = new ArrayList<>();
        Runnable change = () -> {
            if (replies.isEmpty()) {
                replies.add(tables.serve(request, exchange));
                recorder.store(members.updateFor(tag));
            }
        };
        for (Key key : edit.keys) {
            if (request instanceof DeleteGroup || request instanceof DeleteTopicInBroker) {
                recorder.delete(key, tag, change);
            } else if (request instanceof PurgeTopic purge) {
                change.run();
                recorder.purged(key, tag, purge.beforeMillis() - 1);
            } else if (request.spec().equals(UserRequest.DELETE)) {
                recorder.delete(key, tag, change);
                // The handler deletes the user's quota too.
                Key quota = new Key(CatalogKind.QUOTA, QuotaSubject.Kind.USER.key() + " " + key.name());
                if (recorder.catalog().get(quota).latest() > 0 && Map.of().equals(tables.read(quota))) {
                    recorder.delete(quota, tag, () -> {});
                }
            } else {
                recorder.change(key, tag, edit.fields, () -> {
                    change.run();
                    return isEffective(replies.get(0));
                });
            }
        }
        if (replies.isEmpty() && request instanceof AddUser && tables.read(edit.keys.get(0)) != null) {
            // Another command was faster. The handler changes nothing, and says whether this secret is valid.
            replies.add(tables.serve(request, exchange));
        }
        Reply reply = replies.isEmpty() ? Reply.OK : replies.get(0);
        return isEffective(reply)
                ? new Reply(
                        reply.code(), reply.remark(), Networks.plus(reply.ext(), ChangeTag.FIELD, "true"), reply.body())
                : reply;
    }

    private static boolean isEffective(Reply reply) {
        return !"different".equals(reply.ext().get(AddUser.EXISTS));
    }

    private Edit editOf(Request request, ChangeTag tag) {
        return switch (request) {
            case CreateTopic create ->
                configEdit(request, new Key(CatalogKind.TOPIC, create.topic().name()), tag);
            case CreateGroup create ->
                configEdit(request, new Key(CatalogKind.GROUP, create.group().name()), tag);
            case DeleteTopicInBroker delete ->
                new Edit(request, List.of(new Key(CatalogKind.TOPIC, delete.topic())), Set.of());
            case PurgeTopic purge ->
                new Edit(
                        request,
                        purge.dryRun() ? List.of() : List.of(new Key(CatalogKind.TOPIC, purge.topic())),
                        Set.of());
            case DeleteGroup delete ->
                new Edit(request, List.of(new Key(CatalogKind.GROUP, delete.groupName())), Set.of());
            case SetQuota set ->
                quotaEdit(request, set.quota().subject(), set.quota().limits().keySet());
            case DeleteQuota delete -> quotaEdit(request, delete.subject(), delete.limits());
            case UpdateBrokerConfig _ -> settingsEdit(request, requireNonNullElse(tag.fields(), List.of()));
            default -> {
                UserFields.Named named = sources.users().namedBy(request);
                yield new Edit(request, List.of(new Key(CatalogKind.USER, named.user())), named.fields());
            }
        };
    }

    private static Edit settingsEdit(Request request, List<String> shared) {
        String settings = UTF_8.decode(request.body().duplicate()).toString();
        return new Edit(
                request,
                BrokerTables.parseSettings(settings).keySet().stream()
                        .filter(shared::contains)
                        .map(name -> new Key(CatalogKind.SETTING, name))
                        .toList(),
                Set.of(BrokerTables.VALUE));
    }

    private static Edit quotaEdit(Request request, QuotaSubject subject, Set<Limit> limits) {
        return new Edit(
                request,
                List.of(BrokerTables.keyOf(subject)),
                limits.stream().map(Limit::key).collect(Collectors.toSet()));
    }

    /** These requests carry all fields as the command has read them. Setting only the named ones keeps another operator's update. */
    private Edit configEdit(Request request, Key key, ChangeTag tag) {
        Map<String, String> before = tables.read(key);
        Map<String, String> base = before != null
                ? before
                : key.kind() == CatalogKind.GROUP ? ConfigFields.of(GroupConfig.of(key.name())) : Map.of();
        Map<String, String> requested = ConfigFields.requested(request, base);
        List<String> named = tag.fields();
        if (named == null) {
            // If the catalog was faster than the command, the handler would refuse to remove an attribute again.
            return new Edit(
                    requested.equals(before) ? ConfigFields.request(key, base, requested) : request,
                    List.of(key),
                    ChangeRecorder.differences(base, requested));
        }
        Set<String> fields =
                named.stream().filter(name -> !name.startsWith("~")).collect(Collectors.toSet());
        if (before == null || fields.isEmpty()) {
            return new Edit(request, List.of(key), fields);
        }
        Map<String, String> after = new TreeMap<>(before);
        fields.forEach(name -> after.compute(name, (same, old) -> requested.get(name)));
        return new Edit(
                after.equals(requested) && !after.equals(before) ? request : ConfigFields.request(key, before, after),
                List.of(key),
                fields);
    }
}
