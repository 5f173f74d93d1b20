package io.pharos.app.generated.step;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.generated.client.RawPullConsumer;
import io.pharos.app.generated.client.Wire;
import io.pharos.app.generated.cluster.Settings;
import io.pharos.app.generated.cluster.Stores;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.model.Send;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.access.RotateSecret;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.Map;

/** Stores that are renamed, cloned, emptied or brought back. */
public final class StoreSteps {
    private StoreSteps() {}

    /** A broker restarts under another name, and then under its own again. */
    public record RenameStore(String broker) implements Step {
        @Override
        public String sentence() {
            return "Broker group " + broker + " is renamed, and renamed back";
        }

        @Override
        public boolean isPossible(World world) {
            return world.isUp(broker);
        }

        @Override
        public void run(World world) {
            Stores stores = world.cluster.stores();
            String name = broker + "-renamed";
            List<String> expected = world.cluster.brokers().stream()
                    .map(each -> each.equals(broker) ? name : each)
                    .toList();
            stores.renamed(broker, name, () -> Rule.STORE.expect("the members", stores.members(), expected));
            world.reconnect();
        }
    }

    /** A copy of a running broker's machine starts under another name. */
    public record CloneStore(String broker) implements Step {
        @Override
        public String sentence() {
            return "A clone of " + broker + " starts under another name, and stops";
        }

        /** Each name has a tier of its own here, which would lack the clone's messages. */
        @Override
        public boolean isPossible(World world) {
            return world.isUp(broker) && !world.cluster.has(Settings.TIER);
        }

        @Override
        public void run(World world) {
            Stores stores = world.cluster.stores();
            stores.withClone(
                    broker,
                    "clone",
                    () -> world.eventually(() -> {
                        Rule.STORE.expect(
                                "the refused clones", stores.roster().clones().size(), 1);
                        Rule.STORE.expect("the members", stores.members(), world.cluster.brokers());
                    }));
        }
    }

    /** A broker starts once without its disk. One consumer runs throughout, and reads both stores. */
    public record StartWithoutDisk(String group, QueueRef queue, int count) implements Step.InQueue {
        @Override
        public String sentence() {
            return queue.broker() + " starts without its disk, consumer 1 of " + group + " reads " + count
                    + " new messages in " + queue + ", and the disk returns";
        }

        /** A secured broker with a new store serves nobody while a group that may have its users is down. */
        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group)
                    && world.isRouted(queue)
                    && !world.cluster.has(Settings.TIER)
                    && (world.areAllUp() || !world.cluster.has(Settings.USERS));
        }

        @Override
        public void run(World world) {
            // The others would return to their groups' offsets, and repeat what they have not committed.
            world.model.groups().forEach(world::stopMembers);
            new PullSteps.Pull(group, 1, queue, 2, true).run(world);
            Group reader = world.model.group(group);
            RawPullConsumer consumer = world.client(reader.members().get(1));
            world.cluster.stores().withoutDisk(queue.broker(), () -> readNewMessages(world, consumer));
            world.reconnect();
            consumer.commit(queue);
            PullSteps.pull(world, reader, 1, world.model.queue(queue), 32);
            world.stopMembers(reader);
            world.hasChangedStore = true;
        }

        private void readNewMessages(World world, RawPullConsumer consumer) {
            world.reconnect();
            world.eventually(() -> {
                BrokerClient empty = world.cluster.stores().master(queue.broker());
                empty.putTopic(
                        new TopicConfig(topic(), queue.id() + 1, queue.id() + 1, 6, 0, false, "SINGLE_TAG", Map.of()));
                empty.putGroup(GroupConfig.of(group));
            });
            consumer.heartbeat(queue.broker(), World.TOPICS);
            for (int i = 0; i < count; i++) {
                world.producer()
                        .send(
                                new Send(queue, List.of(world.model.newMessage()), Send.Timing.NOW, 0, null),
                                world.model.now());
            }
            Rule.STORE.expect(
                    "the messages of the empty store",
                    consumer.pull(queue, 32).deliveries().size(),
                    count);
        }
    }

    /** A group with an empty store has a secret in its file that was revoked. */
    public record StartWithRevokedSecret() implements Step {
        private static final String REVOKED = "revoked-secret";

        @Override
        public String sentence() {
            return "A new broker group starts with a revoked secret of the super user in its file, and is removed";
        }

        @Override
        public boolean isPossible(World world) {
            return world.cluster.has(Settings.USERS) && !world.cluster.has(Settings.TIER);
        }

        @Override
        public void run(World world) {
            String admin = world.cluster.credential().accessKey();
            Stores stores = world.cluster.stores();
            stores.master("a").call(new RotateSecret(admin, REVOKED, 60_000));
            stores.master("a").call(new RotateSecret(admin, Settings.ADMIN_SECRET, 0));
            Wire former = world.wire("former operator");
            former.signAs(admin, REVOKED);
            stores.withNewStore("new", REVOKED, address -> {
                Rule.RIGHTS.check(world.wire("").isAdmittedAt(address), () -> "the current secret was denied");
                Rule.RIGHTS.check(!former.isAdmittedAt(address), () -> "the revoked secret works");
            });
        }
    }
}
