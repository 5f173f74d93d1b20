package io.pharos.admin.internal.cluster;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies a {@link ChangePlan}. It checks the members and their protection, makes the change, reads the effect back from each
 * broker and name server, and names the broker groups that are down.
 */
public final class ChangeExecutor {
    private final ChangePlan plan;
    private final AdminClient client;

    private final @Nullable ClusterCatalog catalog;

    private ChangeExecutor(ChangePlan plan, @Nullable ClusterCatalog catalog) {
        this.catalog = catalog;
        this.plan = plan;
        client = plan.client();
    }

    /** Returns an outcome for each step, and a failure for each member that the plan lacks. Throws if the change must not start. */
    public static List<Outcome> run(ChangePlan plan) {
        Survey<?> survey = plan.survey();
        if (survey == null) {
            return new ChangeExecutor(plan, null).applyPhases();
        }
        survey.members().requireConfirmed(survey.value().keySet());
        ClusterCatalog catalog = plan.shared() == null ? ClusterCatalog.inactive(survey) : ClusterCatalog.of(survey);
        List<Outcome> outcomes = run(plan, catalog);
        List<Outcome> uninformed = catalog.awaitAgreement(outcomes);
        return plan.kind() != ChangePlan.Kind.REVOKING
                ? outcomes
                : outcomes.stream()
                        .map(outcome -> uninformed.stream()
                                .filter(failure -> failure.target().equals(outcome.target()))
                                .findFirst()
                                .orElse(outcome))
                        .toList();
    }

    private static List<Outcome> run(ChangePlan plan, ClusterCatalog catalog) {
        Survey<?> survey = requireNonNull(plan.survey());
        check(plan.kind(), catalog.withoutAbsent(survey));
        ReturnGuard guard = new ReturnGuard(plan, catalog);
        guard.beforeChange();
        List<Outcome> outcomes = new ChangeExecutor(plan, catalog).applyPhases();
        List<Outcome> down = survey.members().failures(survey.scope());
        survey.failures()
                .forEach(failure -> outcomes.add(
                        down.contains(failure)
                                ? new Outcome(
                                        failure.target(), false, failure.detail() + "; then run this command again")
                                : failure));
        return catalog.report(guard.afterChange(outcomes));
    }

    /** As {@link #run}, but throws unless every step has succeeded. */
    public static void require(ChangePlan plan) {
        requireSuccess(run(plan));
    }

    /** The same for one of several plans of a command, which then calls {@link ClusterCatalog#awaitAgreement} itself. */
    public static void require(ChangePlan plan, ClusterCatalog catalog) {
        Survey<?> survey = requireNonNull(plan.survey());
        survey.members().requireConfirmed(survey.value().keySet());
        requireSuccess(run(plan, catalog));
    }

    private static void requireSuccess(List<Outcome> outcomes) {
        outcomes.stream().filter(outcome -> !outcome.ok()).findFirst().ifPresent(failure -> {
            throw AdminException.rejected(failure.detail());
        });
    }

    /** Throws if the members do not allow a change of this kind. A preview calls it, so that it fails as the change would. */
    public static void check(ChangePlan.Kind kind, Survey<?> survey) {
        if (kind != ChangePlan.Kind.DESTRUCTIVE) {
            return;
        }
        survey.requireComplete();
        Set<String> names =
                survey.value().keySet().stream().map(BrokerClient::name).collect(Collectors.toSet());
        // A snapshot needs rights that the change may not, so it is read only if there is a reason.
        if (names.size() < 2 || names.stream().noneMatch(survey.members()::lacksReplica)) {
            return;
        }
        // A group under a controller responds to queries while it lacks replicas, but stores no change.
        for (BrokerGroup group : ClusterSnapshot.read(survey.members(), false).groups()) {
            if (names.contains(group.name())
                    && !group.controllers().isEmpty()
                    && group.sends().status() == Availability.Status.TOO_FEW_REPLICAS) {
                throw new AdminException(
                        AdminException.Kind.UNREACHABLE,
                        "nothing was changed, because " + group.name() + " "
                                + group.sends().reason() + "; start its replicas");
            }
        }
    }

    private List<Outcome> applyPhases() {
        List<Outcome> outcomes = new ArrayList<>();
        for (Map<String, Step> phase : plan.phases()) {
            Partial<Map<String, String>> results =
                    client.gather(phase.keySet(), server -> apply(server, requireNonNull(phase.get(server))));
            results.value().forEach((server, detail) -> {
                if (!detail.isEmpty()) {
                    outcomes.add(new Outcome(server, true, detail));
                }
            });
            outcomes.addAll(results.failures());
            List<String> absent = catalog == null ? List.of() : catalog.absent();
            if (!results.ignoring(absent).failures().isEmpty()) {
                break;
            }
        }
        return outcomes;
    }

    private String apply(String server, Step step) {
        Survey<?> survey = plan.survey();
        if (!step.protectedAs().isEmpty()) {
            requireProtection(requireNonNull(survey).members().broker(server), step.protectedAs());
        }
        String done = catalog == null ? step.action().get() : catalog.record(plan.shared(), step.action());
        BooleanSupplier effect = () -> unlessDenied(step.effect()::getAsBoolean, true);
        if (step.isDeletion()) {
            return effect.getAsBoolean()
                    ? done
                    : done + "; it exists again, so a running client has probably created it";
        }
        if (!client.poller().until(client.timeout(), effect)) {
            throw AdminException.rejected("the server accepted the change (" + done
                    + "), but does not show it; check whether another tool changes the same");
        }
        if (survey != null) {
            awaitRoutes(survey.members(), server, unlessDenied(step.routes(), List.of()));
        }
        return done;
    }

    private static void requireProtection(BrokerClient broker, List<BrokerClient> others) {
        unlessDenied(
                        () -> new AccessSettings(broker.config())
                                .refusal(
                                        others.stream()
                                                .map(other -> new AccessSettings(other.config()))
                                                .toList(),
                                        true),
                        Optional.<String>empty())
                .ifPresent(reason -> {
                    throw AdminException.rejected(reason);
                });
    }

    /** A broker responds before it has registered a change. A name server that stops responding gets it when it returns. */
    private void awaitRoutes(Roster members, String broker, Collection<TopicConfig> topics) {
        if (topics.isEmpty()) {
            return;
        }
        TopicRoutes routes = new TopicRoutes(client);
        client.gather(
                        members.addressesOf(broker).keySet(),
                        address -> topics.stream()
                                .filter(topic -> !client.poller()
                                        .until(client.timeout(), () -> routes.lists(address, broker, topic)))
                                .findFirst())
                .value()
                .forEach((address, missing) -> missing.ifPresent(topic -> {
                    throw AdminException.rejected("topic " + topic.name() + " is changed, but name server " + address
                            + " lacks its new route; see 'pharos explain " + topic.name() + "'");
                }));
    }

    /** The right to change something does not include the right to read it, and a change may end the caller's own rights. */
    private static <T> T unlessDenied(Supplier<T> query, T otherwise) {
        try {
            return query.get();
        } catch (AdminException failure) {
            if (failure.hasCode(ResponseCode.NO_PERMISSION)) {
                return otherwise;
            }
            throw failure;
        }
    }
}
