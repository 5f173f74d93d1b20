package io.pharos.admin.internal.order;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.order.GetSlots;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What each responding master reports of slots. Nothing from one that knows no slots, or hides them from this caller. */
record SlotSurvey(Map<BrokerClient, List<GetSlots.Status>> reports) {
    /** For one topic, or for null for all. */
    static SlotSurvey read(AdminClient client, @Nullable String topic) {
        return new SlotSurvey(
                Survey.of(client, Scope.ALL, broker -> read(broker, topic)).value());
    }

    /** A fence needs only the name servers. */
    static SlotSurvey readIfPossible(AdminClient client) {
        try {
            AtomicBoolean isDenied = new AtomicBoolean();
            Map<BrokerClient, List<GetSlots.Status>> all = Survey.of(
                            client, Scope.ALL, broker -> read(broker, null, () -> isDenied.set(true)))
                    .value();
            if (isDenied.get()) {
                client.warn(
                        "any ordering keys move without order, because the brokers deny this caller the list of topics; use an administrator's credential");
            }
            return new SlotSurvey(all);
        } catch (AdminException noBroker) {
            return new SlotSurvey(Map.of());
        }
    }

    static List<GetSlots.Status> read(BrokerClient broker, @Nullable String topic) {
        return read(broker, topic, () -> {});
    }

    private static List<GetSlots.Status> read(BrokerClient broker, @Nullable String topic, Runnable ifDenied) {
        Command response =
                broker.call(new GetSlots(topic), ResponseCode.REQUEST_CODE_NOT_SUPPORTED, ResponseCode.NO_PERMISSION);
        if (response.code() == ResponseCode.NO_PERMISSION) {
            ifDenied.run();
        }
        return response.code() == ResponseCode.SUCCESS
                ? AdminClient.decode(broker.name(), response.body(), GetSlots::decodeStatus)
                : List.of();
    }

    /** The groups that are expected to read a topic in order, and have started nowhere. A master cannot tell them from those that read only at the others. */
    Set<Long> newGroups(Stream<GetSlots.Status> statuses) {
        Set<Long> expected =
                statuses.flatMap(status -> status.readers().expected().stream()).collect(Collectors.toSet());
        if (!expected.isEmpty()) {
            reports.values()
                    .forEach(own ->
                            own.forEach(status -> status.readers().started().forEach(expected::remove)));
        }
        return expected;
    }

    boolean needsOrder(GetSlots.Status status) {
        return status.slots().isFixed()
                || (status.readInOrder()
                        && (status.readers().expected().isEmpty()
                                || !newGroups(Stream.of(status)).isEmpty()));
    }

    /** The topics that need order. {@code only} is null for all. */
    List<String> ordered(@Nullable String only) {
        return topics(only, this::needsOrder);
    }

    Set<String> brokers() {
        return reports.keySet().stream().map(BrokerClient::name).collect(Collectors.toSet());
    }

    /** The names of the topics that some master reports so. {@code only} is null for all. */
    List<String> topics(@Nullable String only, Predicate<GetSlots.Status> selected) {
        return reports.values().stream()
                .flatMap(List::stream)
                .filter(status -> only == null || only.equals(status.topic()))
                .filter(selected)
                .map(GetSlots.Status::topic)
                .distinct()
                .sorted()
                .toList();
    }

    /** In the order of the brokers' names. */
    Map<BrokerClient, GetSlots.Status> of(String topic) {
        Map<BrokerClient, GetSlots.Status> found = new TreeMap<>(Comparator.comparing(BrokerClient::name));
        reports.forEach((broker, own) -> own.stream()
                .filter(status -> status.topic().equals(topic))
                .forEach(status -> found.put(broker, status)));
        return found;
    }
}
