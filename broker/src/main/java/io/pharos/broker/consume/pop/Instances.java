package io.pharos.broker.consume.pop;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The clients of the groups that broadcast, each with the number under which it has its cursors. A group's topic stays listed
 * when its last client has left. It is confirmed state: one thread at a time changes it, and any thread reads.
 */
final class Instances {
    private final Map<GroupTopic, Map<String, Integer>> bySubscription = new ConcurrentHashMap<>();
    private final Set<Integer> numbers = ConcurrentHashMap.newKeySet();

    Set<GroupTopic> subscriptions() {
        return bySubscription.keySet();
    }

    /** The numbers by client id; null if the group does not broadcast in the topic. */
    @Nullable
    Map<String, Integer> of(GroupTopic key) {
        return bySubscription.isEmpty() ? null : bySubscription.get(key.subscription());
    }

    /** Empty if the group does not broadcast in the topic. */
    Collection<Integer> numbersOf(GroupTopic key) {
        Map<String, Integer> clients = of(key);
        return clients == null ? List.of() : clients.values();
    }

    /** Null if the client has no instance. */
    @Nullable
    Integer find(GroupTopic key, String clientId) {
        Map<String, Integer> clients = of(key);
        return clients == null ? null : clients.get(clientId);
    }

    boolean contains(int number) {
        return numbers.contains(number);
    }

    int size() {
        return numbers.size();
    }

    void add(GroupTopic instance, String clientId) {
        numbers.add(instance.instance());
        list(instance.subscription()).put(clientId, instance.instance());
    }

    private Map<String, Integer> list(GroupTopic subscription) {
        return bySubscription.computeIfAbsent(subscription, same -> new ConcurrentHashMap<>());
    }

    void remove(GroupTopic subscription, String clientId) {
        Map<String, Integer> clients = of(subscription);
        Integer number = clients == null ? null : clients.remove(clientId);
        if (number != null) {
            numbers.remove(number);
        }
    }

    /** Returns whether there was anything to remove. */
    boolean removeAll(Predicate<GroupTopic> which) {
        List<GroupTopic> keys = bySubscription.keySet().stream().filter(which).toList();
        for (GroupTopic key : keys) {
            numbersOf(key).forEach(numbers::remove);
            bySubscription.remove(key);
        }
        return !keys.isEmpty();
    }

    /** Writes {@code "group" "topic" count ("clientId" instance)...}. */
    void write(GroupTopic subscription, Encoder out) {
        Map<String, Integer> clients = new TreeMap<>(list(subscription));
        out.text(subscription.group()).text(subscription.topic()).number(clients.size());
        clients.forEach((clientId, number) -> out.text(clientId).number(number));
    }

    /** Adds what one {@link #write} has written. */
    void load(Decoder in) {
        Map<String, Integer> clients = list(new GroupTopic(in.text(), in.text()));
        for (int left = in.count(); left > 0; left--) {
            clients.put(in.text(), (int) in.number());
        }
        numbers.addAll(clients.values());
    }
}
