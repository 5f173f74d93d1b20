package io.pharos.broker.state.offset;

import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.route.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The topics that hold a group's due retries: {@code %RETRY%GROUP} for consumers that pull, and {@code %RETRY%GROUP+TOPIC} or
 * Apache RocketMQ's older {@code %RETRY%GROUP_TOPIC} for those that pop. Thread-safe; never blocks.
 */
public record RetryTopics(
        Function<String, Set<String>> topicsWithOffsets, Predicate<String> topicExists, Predicate<String> groupExists) {
    /** The plain retry topic, whether it exists or not, and those of the topics in which the group has offsets. */
    public Set<String> of(String group) {
        Set<String> found = new TreeSet<>(Set.of(Names.RETRY + group));
        for (String topic : topicsWithOffsets.apply(group)) {
            found.addAll(belongsTo(group, topic) ? List.of(topic) : ofPops(group, topic));
        }
        return found;
    }

    /** Those that the group's pops of a topic read. */
    public List<String> ofPops(String group, String topic) {
        List<String> found = new ArrayList<>();
        for (int flag = 1; flag <= 2; flag++) {
            String retries = PopReceipt.storedTopic(group, topic, flag);
            if (topicExists.test(retries) && belongsTo(group, retries)) {
                found.add(retries);
            }
        }
        return found;
    }

    /**
     * Whether a topic holds retries of a group. {@code %RETRY%a_b} may hold those of group a in topic b, or those of a group a_b, which
     * may be deleted. Apache RocketMQ gives the popping group an offset there ({@code PopReviveService.initPopRetryOffset}).
     */
    public boolean belongsTo(String group, String topic) {
        String plain = Names.RETRY + group;
        return topic.equals(plain)
                || topic.startsWith(plain + "+")
                || (topic.startsWith(plain + "_")
                        && !groupExists.test(topic.substring(Names.RETRY.length()))
                        && topicsWithOffsets.apply(group).contains(topic));
    }
}
