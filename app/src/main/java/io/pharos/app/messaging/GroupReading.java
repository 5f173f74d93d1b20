package io.pharos.app.messaging;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.client.error.UnavailableException;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.options.Conflict;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** How {@code pharos consume} reads in a group. */
enum GroupReading {
    /** As a member, which shares the queues with the others. */
    PULL,

    /** With a {@link BroadcastReader}. */
    PULL_ALL,

    POP;

    /**
     * What the mode depends on.
     *
     * @param queues not empty
     * @param pop the value of {@code --[no-]pop}
     * @param endsWhenIdle whether {@code --idle} is given, as by a job that fetches what has arrived since its last run
     * @param notices gets the reason for a choice that may surprise
     */
    record Choice(
            GroupConfig group,
            List<MessageQueue> queues,
            GroupOffsets offsets,
            FromOption from,
            @Nullable Boolean pop,
            boolean endsWhenIdle,
            Consumer<String> notices) {
        GroupReading mode() {
            boolean broadcasts = PopMode.of(group).broadcast();
            if (pop != null) {
                return pop ? POP : broadcasts ? PULL_ALL : PULL;
            }
            if (!Conflict.needsPop(group)) {
                return PULL;
            }
            return broadcasts ? inBroadcast() : withKeys();
        }

        /** A broadcast keeps nothing for a client that has stopped, so the first pop ends the use of the group's offsets. */
        private GroupReading inBroadcast() {
            if (queues.stream()
                    .anyMatch(queue ->
                            queue.queueId() == 0 && isKnown(() -> offsets.onMaster(queue, this::hasClients)))) {
                return POP;
            }
            if (endsWhenIdle || queues.stream().anyMatch(queue -> isKnown(() -> offsets.hasBacklog(queue, from)))) {
                notices.accept("reading from the offsets of group " + group.name()
                        + "; to join its broadcast as a new client instead, add --pop");
                return PULL_ALL;
            }
            notices.accept("joining the broadcast of group " + group.name()
                    + ", which keeps no messages for a later run; to use the group's offsets instead, add --no-pop");
            return POP;
        }

        private GroupReading withKeys() {
            if (isKnown(() -> offsets.onMaster(queues.get(0), this::followsPriorities))) {
                notices.accept("pulling, because group " + group.name() + " has keys, and cannot pop a topic with"
                        + " priorities; give it priority.factor=0 to ignore them");
                return PULL;
            }
            return POP;
        }

        private boolean hasClients(BrokerClient broker) {
            return broker.hasPopConsumers(group.name());
        }

        private boolean followsPriorities(BrokerClient broker) {
            String name = queues.get(0).topic();
            TopicConfig topic = broker.topicsFor(name).get(name);
            return topic != null && Conflict.inTopic(group, topic).isPresent();
        }

        /** False if a broker is down or denies the query, because neither may stop a consumer that could read. */
        private static boolean isKnown(BooleanSupplier fact) {
            try {
                return fact.getAsBoolean();
            } catch (UnavailableException | AdminException unknown) {
                return false;
            }
        }
    }
}
