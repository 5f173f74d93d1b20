package io.pharos.interop.replica;

import io.pharos.interop.replica.Cluster.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** A replica is killed, and returns without some of its files. */
enum LostFiles implements Fault {
    LOSE_MASTER_DISK,
    LOSE_SLAVE_DISK,
    LOSE_COMMIT_LOG,
    LOSE_FIRST_SEGMENTS,
    LOSE_CONFIG;

    @Override
    public void run(Scene scene) throws IOException {
        Machine victim = switch (this) {
            case LOSE_MASTER_DISK -> scene.master();
            case LOSE_SLAVE_DISK -> scene.slave();
            default -> scene.victim();
        };
        if (this == LOSE_FIRST_SEGMENTS) {
            scene.traffic().sendBallast(35);
        }
        Server broker = victim.broker();
        broker.process().kill();
        for (Path lost : lostFiles(broker, scene.random())) {
            Server.delete(lost);
        }
        // A replica that returns at once competes in the election.
        if (scene.random().nextBoolean()) {
            scene.traffic().awaitService();
        }
        broker.restart();
    }

    private List<Path> lostFiles(Server broker, Random random) throws IOException {
        Path store = broker.directory;
        return switch (this) {
            case LOSE_MASTER_DISK, LOSE_SLAVE_DISK -> List.of(store);
            // The broker starts without a commit log only after its consume queues are moved away.
            case LOSE_COMMIT_LOG ->
                Stream.of("commitlog", "consumequeue", "batchconsumequeue")
                        .map(store::resolve)
                        .filter(Files::exists)
                        .toList();
            case LOSE_FIRST_SEGMENTS -> broker.segments().subList(0, 1 + random.nextInt(2));
            case LOSE_CONFIG -> List.of(store.resolve("config"));
        };
    }
}
