package io.pharos.admin.internal.drain;

import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageProperties;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** The messages of one broker group, which its clients and its scheduler move one step at a time. */
final class ModelGroup {
    static final String TOPIC = "orders";
    static final String RETRY = "%RETRY%billing";
    static final Queue DELAYED = new Queue(DelayLevels.TOPIC, 0);
    static final List<Queue> CONSUMED = List.of(new Queue(TOPIC, 0), new Queue(TOPIC, 1), new Queue(RETRY, 0));

    /** Each message is its {@link MessageProperties#REAL_TOPIC}, or empty if it was never delayed. */
    final Map<Queue, List<String>> queues = new HashMap<>();

    /** The consumers' offsets, and the scheduler's in {@link #DELAYED}. */
    final Map<Queue, Integer> offsets = new HashMap<>();

    int timers;
    int transactions;
    boolean readOnly;
    boolean rejectsProducers;

    record Queue(String topic, int id) {}

    List<String> messages(Queue queue) {
        return queues.computeIfAbsent(queue, empty -> new ArrayList<>());
    }

    int offset(Queue queue) {
        return offsets.getOrDefault(queue, 0);
    }

    /** The messages that a stop would leave behind. */
    int left() {
        return timers
                + transactions
                + queues.keySet().stream()
                        .mapToInt(queue -> messages(queue).size() - offset(queue))
                        .sum();
    }

    /** What a master that is cut off now keeps reporting. */
    ModelGroup copy() {
        ModelGroup copy = new ModelGroup();
        queues.forEach((queue, messages) -> copy.messages(queue).addAll(messages));
        copy.offsets.putAll(offsets);
        copy.timers = timers;
        copy.transactions = transactions;
        copy.readOnly = readOnly;
        copy.rejectsProducers = rejectsProducers;
        return copy;
    }

    void produce(Random random) {
        if (rejectsProducers) {
            return;
        }
        switch (random.nextInt(4)) {
            case 0 -> timers++;
            case 1 -> transactions++;
            case 2 -> messages(DELAYED).add(TOPIC);
            default -> messages(new Queue(TOPIC, random.nextInt(2))).add("");
        }
    }

    void step(Random random) {
        switch (random.nextInt(12)) {
            case 0 -> produce(random);
            case 1 -> rejectsProducers = readOnly;
            case 2 -> timers -= deliver(timers);
            case 3 -> transactions -= deliver(transactions);
            case 4, 5 -> deliverDelayed();
            default -> consume(CONSUMED.get(random.nextInt(CONSUMED.size())), random.nextBoolean());
        }
    }

    private int deliver(int pending) {
        if (pending == 0) {
            return 0;
        }
        messages(new Queue(TOPIC, 0)).add(TOPIC);
        return 1;
    }

    private void deliverDelayed() {
        if (offset(DELAYED) < messages(DELAYED).size()) {
            String topic = messages(DELAYED).get(offset(DELAYED));
            messages(new Queue(topic, 0)).add(topic);
            offsets.merge(DELAYED, 1, Integer::sum);
        }
    }

    private void consume(Queue queue, boolean fails) {
        if (offset(queue) < messages(queue).size()) {
            if (fails) {
                messages(DELAYED).add(RETRY);
            }
            offsets.merge(queue, 1, Integer::sum);
        }
    }
}
