package io.pharos.admin.internal.quota;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.ResumableChange;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Sharing;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.internal.quota.DeleteQuota;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.ListQuotas;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sets, lists and deletes quotas. Each broker group stores its own, so a change goes to all of them. */
public final class QuotaAdmin {
    private static final Pattern AMOUNT = Pattern.compile("(\\d{1,16})|(\\d{1,6}) ?([kKMG])(i?)B");

    private final AdminClient client;

    /**
     * A quota, and the brokers that have it with exactly these limits.
     *
     * @param kind {@code user}, {@code topic} or {@code group}
     * @param name {@code *} for the default of all users
     * @param limits by {@link Limit#key()}; -1 is unlimited
     */
    public record Entry(String kind, String name, Map<String, Long> limits, List<String> brokers) {}

    public QuotaAdmin(AdminClient client) {
        this.client = client;
    }

    /** Turns the rejection of an invalid name or limit into an {@link AdminException}. */
    public static <T> T validated(Supplier<T> input) {
        try {
            return input.get();
        } catch (RequestFailed invalid) {
            throw AdminException.invalid(invalid.remark());
        }
    }

    /** Reads a whole number with an optional decimal or binary unit, or {@code unlimited}. */
    public static long parseAmount(String text) {
        if (text.equals("unlimited") || text.equals("-1")) {
            return Limit.UNLIMITED;
        }
        Matcher parts = AMOUNT.matcher(text);
        if (!parts.matches()) {
            throw AdminException.invalid(
                    "[" + Quoted.bounded(text) + "] is no amount; write 1000, 64KiB, 10MB, 1GiB or unlimited");
        }
        if (parts.group(1) != null) {
            return Long.parseLong(text);
        }
        int power = "KMG".indexOf(parts.group(3).toUpperCase(Locale.ROOT)) + 1;
        return Long.parseLong(parts.group(2)) * (long) Math.pow(parts.group(4).isEmpty() ? 1_000 : 1_024, power);
    }

    /** Empty if the broker has no support for quotas. */
    public static Optional<List<Quota>> read(BrokerClient broker) {
        return broker.client()
                .find(
                        broker.ref().address(),
                        new ListQuotas(),
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        Quota::decodeAll);
    }

    public Partial<List<Entry>> list(Scope scope) {
        return Survey.of(client, scope, broker -> read(broker).orElse(List.of()))
                .map(byBroker -> {
                    Map<Quota, List<String>> holders = new LinkedHashMap<>();
                    byBroker.forEach((broker, quotas) ->
                            quotas.forEach(quota -> holders.computeIfAbsent(quota, same -> new ArrayList<>())
                                    .add(broker.name())));
                    return holders.entrySet().stream()
                            .sorted(Comparator.comparing(held -> held.getKey().subject()))
                            .map(held -> entry(held.getKey(), held.getValue()))
                            .toList();
                });
    }

    private static Entry entry(Quota quota, List<String> brokers) {
        Map<String, Long> limits = new LinkedHashMap<>();
        quota.limits().forEach((limit, value) -> limits.put(limit.key(), value));
        return new Entry(quota.subject().kind().key(), quota.subject().name(), limits, brokers);
    }

    /** Sets the quota's limits, and keeps the subject's others. */
    public List<Outcome> set(Scope scope, Quota quota) {
        SetQuota request = validated(() -> new SetQuota(quota));
        return ChangeExecutor.run(ChangePlan.of(
                        ChangePlan.Kind.ADDITIVE,
                        select(scope),
                        (broker, quotas) -> Step.of(() -> {
                                    if (quotas.isEmpty()) {
                                        throw unsupported(broker);
                                    }
                                    broker.call(request);
                                    return "set " + quota.describe() + " for " + quota.subject();
                                })
                                .verifiedBy(() -> limitsOf(broker, quota.subject())
                                        .entrySet()
                                        .containsAll(quota.limits().entrySet())))
                .sharing(Sharing.of(CatalogKind.QUOTA)));
    }

    /** Removes some limits of a subject, or all if none is given. */
    public List<Outcome> delete(Scope scope, QuotaSubject subject, Set<Limit> limits) {
        Survey<Optional<List<Quota>>> selected = select(scope);
        ResumableChange deletion = ResumableChange.of(selected, NoteKeys.of(CatalogKind.QUOTA, subject.toString()));
        if (selected.value().values().stream().noneMatch(quotas -> has(quotas.orElse(List.of()), subject))
                && !deletion.isUnfinished()) {
            selected.requireComplete();
            throw AdminException.notFound(
                    "quota of " + subject.kind().key(), subject.name(), List.of(), "see 'pharos quota list'");
        }
        return deletion.run(() -> delete(selected, subject, limits));
    }

    private List<Outcome> delete(Survey<Optional<List<Quota>>> selected, QuotaSubject subject, Set<Limit> limits) {
        return ChangeExecutor.run(ChangePlan.of(
                        ChangePlan.Kind.ADDITIVE,
                        selected,
                        (broker, quotas) -> Step.of(() -> {
                                    if (!has(quotas.orElse(List.of()), subject)) {
                                        return "has no quota for " + subject;
                                    }
                                    broker.call(new DeleteQuota(subject, limits));
                                    return "deleted "
                                            + (limits.isEmpty()
                                                    ? "the quota"
                                                    : limits.stream()
                                                            .map(Limit::key)
                                                            .sorted()
                                                            .toList())
                                            + " of " + subject;
                                })
                                .verifiedBy(() -> limitsOf(broker, subject).keySet().stream()
                                        .noneMatch(limit -> limits.isEmpty() || limits.contains(limit))))
                .sharing(Sharing.of(CatalogKind.QUOTA)));
    }

    private static Map<Limit, Long> limitsOf(BrokerClient broker, QuotaSubject subject) {
        return read(broker).orElse(List.of()).stream()
                .filter(quota -> quota.subject().equals(subject))
                .findFirst()
                .<Map<Limit, Long>>map(Quota::limits)
                .orElse(Map.of());
    }

    private static boolean has(List<Quota> quotas, QuotaSubject subject) {
        return quotas.stream().anyMatch(quota -> quota.subject().equals(subject));
    }

    private Survey<Optional<List<Quota>>> select(Scope scope) {
        Survey<Optional<List<Quota>>> selected = Survey.of(client, scope, QuotaAdmin::read);
        selected.requireOneCluster();
        return selected;
    }

    public static AdminException unsupported(BrokerClient broker) {
        return AdminException.rejected(broker.name() + " does not support quotas, because it runs Apache RocketMQ");
    }
}
