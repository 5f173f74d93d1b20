package io.pharos.broker.admin.quota;

import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.request.Resource;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.Exchange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the topics and groups that a user creates, explicitly or by using them. The creator is recorded before the
 * handler runs, so a confirmed topic always has its record. The request does not wait for that record. Thread-safe.
 *
 * <p>A one-way send or a send-back creates what it needs even beyond the limit, and that counts. A copy of the quotas
 * to another broker group does not record who created what.
 */
final class CreationQuota {
    private static final Logger LOG = LoggerFactory.getLogger(CreationQuota.class);

    /** A pull creates its group in the background, so a new name counts for this long even if it does not exist. */
    private static final long PENDING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Creators creators;
    private final Topics topics;
    private final Groups groups;
    private final Throttling shared;
    private final BooleanSupplier isMaster;

    /** In the order of their time. Guarded by this. */
    private final Map<Resource, Pending> pending = new LinkedHashMap<>();

    private record Pending(String user, long sinceNanos) {}

    /** The names that now count for a user, and its recorded names that were never created. */
    private record Reservation(List<Resource> added, List<Resource> stale) {
        static final Reservation NONE = new Reservation(List.of(), List.of());
    }

    /** What happens to a request that would exceed the limit. */
    enum Excess {
        REJECT,
        /** For a request that must not be dropped. The name counts only if the handler has created it. */
        ALLOW
    }

    CreationQuota(Creators creators, Topics topics, Groups groups, Throttling shared, BooleanSupplier isMaster) {
        this.creators = creators;
        this.topics = topics;
        this.groups = groups;
        this.shared = shared;
        this.isMaster = isMaster;
    }

    /** Runs the handler of a request that creates those of its resources of one kind that do not exist. */
    CompletionStage<Reply> create(
            RequestDescriptor<?> descriptor,
            Request request,
            Exchange exchange,
            Excess excess,
            Supplier<CompletionStage<Reply>> handler) {
        Usage user = shared.usages().ofUser(exchange.credential());
        if (user == null
                || (user.limit(Limit.TOPICS) == Limit.UNLIMITED && user.limit(Limit.GROUPS) == Limit.UNLIMITED)) {
            return handler.get();
        }
        List<Resource> missing = new ArrayList<>();
        for (Resource resource : descriptor.resourcesOf(request)) {
            if (wouldCreate(descriptor.action(), request, resource)
                    && user.limit(limitOf(resource)) != Limit.UNLIMITED
                    && !missing.contains(resource)) {
                missing.add(resource);
            }
        }
        if (missing.isEmpty()) {
            return handler.get();
        }
        Reservation reservation = reserve(user, missing, excess);
        record(reservation.stale, "");
        record(reservation.added, user.name());
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        Throttling.resume(handler, reply);
        return reply.whenComplete((response, failure) -> {
            if (failure != null && (descriptor.action() == Action.CREATE || request instanceof SendMessage)) {
                release(reservation.added);
            } else if (reservation.added.isEmpty()) {
                // The request was allowed over the limit, or this broker has become the master meanwhile.
                record(
                        missing.stream()
                                .filter(name -> exists(name) && creators.of(name) == null)
                                .toList(),
                        user.name());
            }
        });
    }

    /** Stops counting those of the names that do not exist, after a deletion or a failed creation. */
    void release(List<Resource> names) {
        List<Resource> absent = names.stream().filter(name -> !exists(name)).toList();
        synchronized (this) {
            absent.forEach(pending::remove);
        }
        record(absent.stream().filter(name -> creators.of(name) != null).toList(), "");
    }

    /** Stops counting anything for a deleted user. */
    CompletableFuture<?> forget(String user) {
        synchronized (this) {
            pending.values().removeIf(entry -> entry.user.equals(user));
        }
        List<Resource> created = List.copyOf(creators.createdBy(user));
        return created.isEmpty() ? CompletableFuture.completedFuture(null) : creators.record(created, "");
    }

    private boolean wouldCreate(Action action, Request request, Resource resource) {
        String name = resource.name();
        if (resource.kind() == Resource.Kind.GROUP) {
            return !exists(resource)
                    && Groups.faultOf(name) == null
                    && (action == Action.CREATE || groups.mayCreate(name));
        }
        boolean creates = action == Action.CREATE
                || (request instanceof SendMessage send && topics.mayCreate(send.defaultTopic()));
        // Retry and dead letter topics belong to their group.
        return creates
                && resource.kind() == Resource.Kind.TOPIC
                && !exists(resource)
                && Names.topicProblem(name) == null
                && !isOfKnownGroup(name, Names.RETRY)
                && !isOfKnownGroup(name, Names.DEAD_LETTERS);
    }

    private boolean isOfKnownGroup(String topic, String prefix) {
        return topic.startsWith(prefix) && groups.contains(topic.substring(prefix.length()));
    }

    private boolean exists(Resource resource) {
        return resource.kind() == Resource.Kind.TOPIC
                ? topics.find(resource.name()) != null
                : groups.contains(resource.name());
    }

    private static Limit limitOf(Resource resource) {
        return resource.kind() == Resource.Kind.TOPIC ? Limit.TOPICS : Limit.GROUPS;
    }

    /** A slave, which creates groups for heartbeats, only checks. */
    private synchronized Reservation reserve(Usage user, List<Resource> missing, Excess excess) {
        long now = shared.clock().monotonicNanos();
        Iterator<Pending> oldest = pending.values().iterator();
        while (oldest.hasNext() && now - oldest.next().sinceNanos > PENDING_NANOS) {
            oldest.remove();
        }
        List<Resource> fresh =
                missing.stream().filter(name -> !pending.containsKey(name)).toList();
        if (fresh.isEmpty()) {
            return Reservation.NONE;
        }
        Set<Resource> own = new HashSet<>(creators.createdBy(user.name()));
        List<Resource> gone = own.stream()
                .filter(name -> !pending.containsKey(name) && !exists(name))
                .toList();
        gone.forEach(own::remove);
        pending.forEach((name, entry) -> {
            if (entry.user.equals(user.name())) {
                own.add(name);
            }
        });
        own.addAll(fresh);
        if (!fits(user, own, fresh, excess) || !isMaster.getAsBoolean()) {
            return Reservation.NONE;
        }
        fresh.forEach(name -> pending.put(name, new Pending(user.name(), now)));
        return new Reservation(fresh, gone);
    }

    private boolean fits(Usage user, Set<Resource> all, List<Resource> fresh, Excess excess) {
        for (Limit limit : fresh.stream().map(CreationQuota::limitOf).distinct().toList()) {
            if (all.stream().filter(name -> limitOf(name) == limit).count() > user.limit(limit)) {
                if (excess == Excess.ALLOW) {
                    return false;
                }
                shared.stats().rejected(user, limit);
                throw new RequestFailed(
                        ResponseCode.NO_PERMISSION,
                        user.exceeded(limit) + ", so ["
                                + Quoted.bounded(fresh.get(0).name())
                                + "] is not created; delete one that the user created, or raise the quota");
            }
        }
        return true;
    }

    private void record(List<Resource> names, String user) {
        if (names.isEmpty() || !isMaster.getAsBoolean()) {
            return;
        }
        var unused = CompletableFuture.completedFuture(names)
                .thenCompose(same -> creators.record(names, user))
                .whenComplete((appended, failure) -> {
                    if (failure != null) {
                        LOG.debug("creator not recorded user=[{}]", Quoted.bounded(user), failure);
                    }
                });
    }
}
