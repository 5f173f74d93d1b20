package io.pharos.app.generated.step;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.doctor.Finding;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.group.GroupChange;
import io.pharos.app.generated.client.RawPopConsumer;
import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Keys that take turns, and broadcasts by pop. */
public final class KeySteps {
    /** The model does not say when a key's message becomes a dead letter. */
    private static final int MANY_RETRIES = 1_000;

    private static final String BROADCAST_GROUP = "caches";

    private KeySteps() {}

    /** Those of a group with a limit; none for 0. */
    static Map<String, String> attributesOf(int limit, int maxRun) {
        Map<String, String> attributes = new TreeMap<>();
        if (limit > 0) {
            attributes.putAll(Map.of(
                    "key.max.inflight", Integer.toString(limit), "key.property", "TAGS", "priority.factor", "0"));
        }
        if (maxRun > 0) {
            attributes.put("key.max.run", Integer.toString(maxRun));
        }
        return attributes;
    }

    /** The doctor reports the members of a group with keys that pull. */
    static boolean isAboutPullingMember(World world, Finding finding) {
        return finding.check() == Finding.Check.POP_MODE
                && world.model.groups().stream()
                        .anyMatch(group ->
                                group.keyLimit() > 0 && !group.members().isEmpty());
    }

    /** {@code pharos group update}, with the tag as the key. A value of 0 removes its attributes. Only a limit of 1 has runs. */
    public record SetKeyLimit(String group, int limit, int maxRun) implements Step {
        @Override
        public String sentence() {
            return limit == 0
                    ? "Let group " + group + " ignore keys"
                    : "Limit group " + group + " to " + limit + " unacknowledged messages of each tag"
                            + (maxRun == 0 ? "" : ", in runs of up to " + maxRun);
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group)
                    && world.areAllUp()
                    && (world.model.group(group).keyLimit() != limit
                            || world.model.group(group).maxRun() != maxRun);
        }

        @Override
        public void run(World world) {
            Group changed = world.model.group(group);
            Map<String, String> attributes = attributesOf(limit, maxRun);
            Set<String> removed = new TreeSet<>(
                    attributesOf(changed.keyLimit(), changed.maxRun()).keySet());
            removed.removeAll(attributes.keySet());
            World.succeed(new GroupAdmin(world.admin())
                    .update(Scope.ALL, group, new GroupChange(MANY_RETRIES, null, attributes, removed)));
            changed.setKeys(limit, maxRun);
            changed.setMaxRetries(MANY_RETRIES);
        }
    }

    /** Two clients of a further group receive a broadcast. One holds its messages during another step, and one has not popped them yet. */
    public record WhileBroadcasting(QueueRef queue, Step meanwhile) implements Step.InQueue {
        @Override
        public String sentence() {
            return "Two clients receive a broadcast of " + queue + ". Meanwhile: " + meanwhile.sentence();
        }

        @Override
        public boolean isPossible(World world) {
            return world.isRouted(queue) && world.areAllUp() && meanwhile.isPossible(world);
        }

        @Override
        public void run(World world) {
            // Just after a loss, a new client also gets the messages since that loss.
            world.run(new MachineSteps.Advance(4));
            GroupAdmin groups = new GroupAdmin(world.admin());
            World.succeed(groups.create(Scope.ALL, BROADCAST_GROUP, null, Map.of("pop.broadcast", "true")));
            List<Message> before = stored(world);
            for (String client : List.of("early", "late")) {
                Rule.BROADCAST.expect(
                        "the first pop of " + client, consumer(world).popAs(client), List.of());
            }
            world.run(new ProducerSteps.SendSingly(queue, 2));
            List<Delivery> held = consumer(world).popAs("early");
            world.run(meanwhile);
            if (world.isRouted(queue)) {
                world.run(new ProducerSteps.SendSingly(queue, 1));
            }
            List<Message> owed = new ArrayList<>(stored(world));
            before.forEach(owed::remove);
            Rule.BROADCAST.expect("the messages of late", drain(world, "late", List.of()), owed);
            List<Message> early = drain(world, "early", held);
            early.retainAll(stored(world));
            Rule.BROADCAST.expect("the messages of early", early, owed);
            World.succeed(new GroupAdmin(world.admin()).delete(null, BROADCAST_GROUP));
        }

        private RawPopConsumer consumer(World world) {
            return world.popConsumer(BROADCAST_GROUP, queue.topic(), queue.broker());
        }

        private List<Message> stored(World world) {
            return world.model.topic(topic()).queuesOn(queue.broker()).stream()
                    .flatMap(each -> each.messages().stream())
                    .sorted()
                    .toList();
        }

        private List<Message> drain(World world, String client, List<Delivery> held) {
            List<Delivery> all = new ArrayList<>(held);
            boolean hasMore = true;
            while (hasMore) {
                hasMore = all.addAll(consumer(world).popAs(client));
            }
            all.forEach(delivery -> Rule.RECEIPT.check(
                    consumer(world).acknowledge(delivery), () -> "the receipt of " + delivery + " was refused"));
            return new ArrayList<>(all.stream().map(Delivery::message).sorted().toList());
        }
    }
}
