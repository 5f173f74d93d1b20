package io.pharos.admin.internal.group;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.pop.GetPopConsumers;
import io.pharos.protocol.internal.pop.UnorderedRead;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The pop consumers that the replicas of one broker group know. Apache RocketMQ reports none. */
public record PopMembers(
        List<GetPopConsumers.Consumer> consumers,
        List<GetPopConsumers.Held> held,
        List<UnorderedRead> unordered,
        List<String> activeGroups) {
    static final PopMembers NONE = new PopMembers(List.of(), List.of(), List.of(), List.of());

    /** A slave that does not respond is left out, because its clients have moved to other replicas. */
    public static PopMembers read(BrokerClient broker) {
        AdminClient client = broker.client();
        Optional<GetPopConsumers.Answer> master = read(client, broker.ref().address());
        if (master.isEmpty()) {
            return NONE;
        }
        List<GetPopConsumers.Consumer> consumers = new ArrayList<>(master.get().consumers());
        client.gather(broker.ref().slaves(), slave -> read(client, slave))
                .value()
                .values()
                .forEach(slave -> slave.ifPresent(answer -> consumers.addAll(answer.consumers())));
        return new PopMembers(
                consumers,
                master.get().held(),
                master.get().unordered(),
                master.get().activeGroups());
    }

    /** What one replica reports; empty if it does not know the request. */
    public static Optional<GetPopConsumers.Answer> read(AdminClient client, String address) {
        return client.find(
                address,
                new GetPopConsumers(),
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                GetPopConsumers.Answer::decode);
    }

    /** The part of each group, without {@code activeGroups}. */
    Map<String, PopMembers> byGroup() {
        Map<String, PopMembers> parts = new HashMap<>();
        Function<String, PopMembers> empty =
                group -> new PopMembers(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), List.of());
        consumers.forEach(
                one -> parts.computeIfAbsent(one.group(), empty).consumers.add(one));
        held.forEach(one -> parts.computeIfAbsent(one.group(), empty).held.add(one));
        unordered.forEach(
                one -> parts.computeIfAbsent(one.group(), empty).unordered.add(one));
        return parts;
    }

    Stream<GetPopConsumers.Consumer> consumersOf(String group) {
        return consumers.stream().filter(consumer -> consumer.group().equals(group));
    }

    /** The number of messages by {@linkplain GetPopConsumers#holderOf holder}. */
    Map<Integer, Long> heldBy(String group) {
        return held.stream()
                .filter(one -> one.group().equals(group))
                .collect(Collectors.toMap(GetPopConsumers.Held::holder, GetPopConsumers.Held::messages, Long::sum));
    }
}
