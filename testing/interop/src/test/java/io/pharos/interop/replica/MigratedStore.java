package io.pharos.interop.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.store.KeyIndexSettings;
import io.pharos.store.MessageStore;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The directory of a replica whose group has come from Apache RocketMQ. Its log has the messages of a topic that was
 * deleted there, which no record says. It also has the role of the migration, which controller mode ends.
 */
final class MigratedStore {
    private static final String DELETED = "deleted-on-apache";
    private static final Host HOST = Host.parse("127.0.0.1:10911");
    private static final int QUEUE_FILE_ENTRIES = 300_000;

    /** Stands still, so that all replicas get the same bytes. */
    private final Clock clock = new Clock() {
        private final long millis = Clock.system().wallMillis();

        @Override
        public long wallMillis() {
            return millis;
        }

        @Override
        public long monotonicNanos() {
            return Clock.system().monotonicNanos();
        }
    };

    void writeTo(Path root) throws IOException {
        StoreSettings settings = StoreSettings.in(root, HOST)
                .withSizes(Cluster.SEGMENT_BYTES, QUEUE_FILE_ENTRIES)
                .withKeyIndex(KeyIndexSettings.DEFAULT.disabled());
        try (MessageStore store =
                MessageStore.open(settings, ReadLimits.DEFAULT, 1 << 20, clock, (topic, queue, next) -> {})) {
            for (String topic : List.of(DELETED, "kept-on-apache")) {
                store.append(new Message(topic, 0, 0, 0, 1, HOST, 0, 0, "", UTF_8.encode("old")), true)
                        .join();
            }
        }
        Server.delete(root.resolve("consumequeue").resolve(DELETED));
        try (DirectoryStream<Path> manifests = Files.newDirectoryStream(root, "queues*")) {
            for (Path manifest : manifests) {
                Files.delete(manifest);
            }
        }
        promotionIn(root).write("1 SYNC_MASTER true\n".getBytes(UTF_8));
    }

    private static GenerationalFile promotionIn(Path root) {
        return GenerationalFile.sealed(root.resolve("replication/promotion"), 2, FileOps.system());
    }

    /** Creates the deleted topic again, for a new owner. */
    static void reuseTopic(Cluster cluster) {
        cluster.inspector.createTopic(DELETED);
    }

    /** Asserts that neither a copy of the log nor a recovery has brought the messages or the role back. */
    static void assertNothingReturned(Cluster cluster) {
        for (Machine replica : cluster.machines) {
            Inspector.nowOrEventually("the end of the migration").untilAsserted(() -> assertClean(cluster, replica));
        }
    }

    private static void assertClean(Cluster cluster, Machine replica) throws IOException {
        assertThat(cluster.client(replica).ranges(DELETED, 1).get(0).max())
                .as("end of %s on %s", DELETED, replica)
                .isZero();
        assertThat(promotionIn(replica.broker().directory).load().content().orElse(new byte[0]))
                .as("role of the migration on %s", replica)
                .isEmpty();
    }
}
