package io.pharos.client;

import io.pharos.client.error.BrokerException;
import io.pharos.client.error.PharosException;
import io.pharos.client.error.TopicNotFoundException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Futures;
import io.pharos.client.internal.Route;
import io.pharos.client.internal.Rpc;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lane.LaneInheritance;
import io.pharos.protocol.internal.roster.BrokerRoster;
import io.pharos.protocol.internal.roster.GetBrokerRoster;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.internal.view.GroupPreview;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.ClusterInfo;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.remoting.RequestTable;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;

/** Checks the servers with new requests, because cached routes stay in use while a cluster is down. */
final class ConnectionCheck implements AutoCloseable {
    /** Any response about it shows that a name server is running. */
    private static final String PROBE_TOPIC = "TBW102";

    private final ClientContext context;
    private final List<String> nameServers;
    private final Rpc rpc;

    ConnectionCheck(ClientContext context, List<String> nameServers) {
        this.context = context;
        this.nameServers = nameServers;
        rpc = context.network().open("pharos-check", RequestTable.builder().build(), address -> {});
    }

    /** All topics are wire names. */
    void run(List<String> topics, List<String> expected) {
        Route unused = Futures.join(first(nameServers, address -> route(address, PROBE_TOPIC)));
        Futures.join(Futures.all(Stream.concat(
                        topics.stream().map(this::checkUnlessEmpty),
                        expected.stream().map(this::checkExpected))
                .toList()));
    }

    /** See {@link PharosClient#groupSettings}. All names are wire names. */
    Optional<GroupConfig> groupSettings(String group, List<String> topics) {
        List<String> masters = mastersOf(topics);
        return settings(masters, group)
                .map(own -> LaneInheritance.apply(
                        own, base -> settings(masters, base).orElse(null)));
    }

    private Optional<GroupConfig> settings(List<String> masters, String group) {
        try {
            return Optional.of(Futures.join(first(
                    masters,
                    address -> rpc.callChecked(address, GroupPreview.of(group), context.requestTimeout())
                            .thenApply(response -> GroupConfig.decode(response.body())))));
        } catch (BrokerException refused) {
            return Optional.empty();
        }
    }

    /** Those of the first topic that exists, or else all. */
    private List<String> mastersOf(List<String> topics) {
        for (String topic : topics) {
            Route route = Futures.join(first(nameServers, address -> route(address, topic)));
            if (route.exists()) {
                return masters(topic, route);
            }
        }
        Command cluster = Futures.join(first(
                nameServers,
                address -> rpc.callChecked(address, new GetBrokerClusterInfo(), context.requestTimeout())));
        List<String> masters = ClusterInfo.decode(cluster.body()).brokers().values().stream()
                .flatMap(broker -> Stream.ofNullable(broker.addresses().get(0L)))
                .toList();
        if (masters.isEmpty()) {
            throw new UnavailableException("no broker group has a master; run 'pharos doctor'", null);
        }
        return masters;
    }

    /** Only brokers that create topics for sends have the probe topic. */
    private CompletableFuture<?> checkExpected(String topic) {
        return checkUnlessEmpty(topic).thenRun(() -> {}).exceptionallyCompose(failure -> {
            if (!(Futures.unwrap(failure) instanceof TopicNotFoundException)) {
                throw Futures.typed(failure);
            }
            return CompletableFuture.allOf(checkTopic(PROBE_TOPIC), first(nameServers, this::checkAllGroups))
                    .exceptionally(other -> {
                        throw Futures.typed(failure);
                    });
        });
    }

    /** A group that is down may have the topic. Fails on Apache RocketMQ's name servers, which have no roster. */
    private CompletableFuture<Void> checkAllGroups(String nameServer) {
        return rpc.callChecked(nameServer, new GetBrokerRoster(), context.requestTimeout())
                .thenApply(response -> BrokerRoster.decode(response.body()))
                .thenAcceptBoth(route(nameServer, PROBE_TOPIC), (roster, route) -> {
                    for (RosterEntry group : roster.groups()) {
                        if (group.state() == RosterEntry.State.MEMBER && route.master(group.name()) == null) {
                            throw new UnavailableException(
                                    "broker group [" + group.name() + "] is down, or creates no topics", null);
                        }
                    }
                });
    }

    /** A group's dead-letter topic does not exist before its first dead letter. */
    private CompletableFuture<?> checkUnlessEmpty(String topic) {
        return checkTopic(topic).handle((response, failure) -> {
            if (failure != null
                    && !(topic.startsWith(Names.DEAD_LETTERS)
                            && Futures.unwrap(failure) instanceof TopicNotFoundException)) {
                throw Futures.typed(failure);
            }
            return topic;
        });
    }

    private CompletableFuture<Command> checkTopic(String topic) {
        // A heartbeat without groups is authenticated, needs no right on a resource, and registers nothing.
        HeartBeatBody nobody = new HeartBeatBody(context.newClientId(), new TreeSet<>(), new TreeMap<>(), 0, false);
        return first(nameServers, address -> route(address, topic).thenApply(route -> masters(topic, route)))
                .thenCompose(masters -> first(
                        masters, address -> rpc.callChecked(address, HeartBeat.of(nobody), context.requestTimeout())));
    }

    private CompletableFuture<Route> route(String nameServer, String topic) {
        return rpc.call(nameServer, new GetRouteInfo(topic, true, false, null), context.requestTimeout())
                .exceptionally(failure -> {
                    throw new UnavailableException(
                            "name server " + nameServer + " did not respond ("
                                    + Futures.unwrap(failure).getMessage()
                                    + "); check that it is running, and the address and TLS",
                            failure);
                })
                .thenApply(response -> response.code() == ResponseCode.TOPIC_NOT_EXIST
                        ? Route.MISSING
                        : Route.of(
                                topic,
                                RouteCodec.decode(
                                        Rpc.checked(nameServer, response).body())));
    }

    private static List<String> masters(String topic, Route route) {
        PharosException problem = route.problem(topic);
        if (problem != null) {
            throw problem;
        }
        List<String> masters = route.brokers().keySet().stream()
                .map(route::master)
                .filter(Objects::nonNull)
                .toList();
        if (masters.isEmpty()) {
            throw new UnavailableException(
                    "no broker of topic [" + topic + "] has a master; run 'pharos doctor'", null);
        }
        return masters;
    }

    /** The first success, or the last failure if all calls fail. */
    private static <T> CompletableFuture<T> first(List<String> addresses, Function<String, CompletableFuture<T>> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        AtomicInteger pending = new AtomicInteger(addresses.size());
        for (String address : addresses) {
            CompletableFuture<T> unused = call.apply(address).whenComplete((value, failure) -> {
                if (failure == null) {
                    result.complete(value);
                } else if (pending.decrementAndGet() == 0) {
                    result.completeExceptionally(failure);
                }
            });
        }
        return result;
    }

    @Override
    public void close() {
        rpc.close();
    }
}
