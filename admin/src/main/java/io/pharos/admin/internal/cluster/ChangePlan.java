package io.pharos.admin.internal.cluster;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.namesrv.DeleteTopic;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A change of the cluster, which only {@link ChangeExecutor} applies.
 *
 * @param survey from which it was made; null if it concerns only the servers that it names
 * @param phases the steps by broker group or address. A phase runs in parallel, and only if the previous one has succeeded on
 *     every group that does not catch up
 * @param shared null unless the brokers record the change in their catalogs
 */
public record ChangePlan(
        AdminClient client,
        Kind kind,
        @Nullable Survey<?> survey,
        List<Map<String, Step>> phases,

        @Nullable Sharing shared) {

    /** Decides what a broker group that is down means for the change, unless it catches up by the catalog. */
    public enum Kind {
        /** Applied wherever it can be. A member that misses it is a failure. */
        ADDITIVE,
        /** The same for a change that may take a right away. See {@link ReturnGuard} for the groups that are away. */
        REVOKING,
        /** Removes or skips messages, so it starts only if every member can make it. */
        DESTRUCTIVE
    }

    /** One step for each broker that has responded. */
    public static <T> ChangePlan of(Kind kind, Survey<T> survey, BiFunction<BrokerClient, T, Step> step) {
        Map<String, Step> steps = new LinkedHashMap<>();
        survey.value().forEach((broker, value) -> steps.put(broker.name(), step.apply(broker, value)));
        return new ChangePlan(survey.members().client(), kind, survey, List.of(steps), null);
    }

    /** One step for each of some servers. */
    public static ChangePlan onServers(AdminClient client, Collection<String> servers, Function<String, Step> step) {
        return new ChangePlan(client, Kind.ADDITIVE, null, List.of(), null).then(servers, step);
    }

    /** One step for each name server. */
    public static ChangePlan onNameServers(AdminClient client, Function<String, Step> step) {
        return onServers(client, client.nameServers(), step);
    }

    /** With one more phase. */
    public ChangePlan then(Collection<String> servers, Function<String, Step> step) {
        Map<String, Step> steps = new LinkedHashMap<>();
        servers.forEach(server -> steps.put(server, step.apply(server)));
        return new ChangePlan(
                client,
                kind,
                survey,
                Stream.concat(phases.stream(), Stream.of(steps)).toList(),
                shared);
    }

    /**
     * Removes routes after the brokers have deleted the topics. With a roster, a name server that is down is no failure: it
     * takes the routes from the brokers' registrations when it returns.
     */
    public ChangePlan thenDeleteRoutes(Collection<String> topics, String done) {
        Survey<?> brokers = requireNonNull(survey);
        String cluster = brokers.scope().cluster();
        return then(
                brokers.members().isKept() ? brokers.members().views().keySet() : client.nameServers(),
                address -> Step.of(() -> {
                            topics.forEach(topic -> client.call(address, new DeleteTopic(topic, cluster)));
                            return done;
                        })
                        .verifiedGone(() -> topics.stream()
                                .noneMatch(topic -> new TopicRoutes(client).listsIn(address, cluster, topic))));
    }

    /** Lets every group of the cluster get the change, also one that is down. A change of named brokers stays local. */
    public ChangePlan sharing(@Nullable Sharing how) {
        boolean isLocal = how == null
                || (!requireNonNull(survey).scope().brokers().isEmpty() && how.mode() != ChangeTag.Mode.EXCLUDE);
        return isLocal ? this : new ChangePlan(client, kind, survey, phases, how);
    }
}
