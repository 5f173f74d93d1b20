package io.pharos.broker.core.statelog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.base.EventLoop;
import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.broker.MessagingFixture;
import io.pharos.broker.consume.pull.PullSettings;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.store.StoreRefused;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupLevelTest {
    private final Recorder old = new Recorder("old", 1);
    private final Recorder recent = new Recorder("recent", 2);
    private final AtomicBoolean stale = new AtomicBoolean();

    @TempDir
    private Path folder;

    private MessagingFixture broker;

    @BeforeEach
    void openStore() throws Exception {
        broker = new MessagingFixture(folder.resolve("store"), new PullSettings(true, 1_000, true, 100), false);
    }

    @AfterEach
    void closeStore() throws Exception {
        broker.close();
    }

    private StateLog create(StateComponent... components) {
        StateLog state = new StateLog(
                broker.store, folder.resolve("state"), FileOps.system(), new EventLoop("state"), broker.clock);
        List.of(components).forEach(state::register);
        state.onStale(() -> stale.set(true));
        return state;
    }

    private StateLog start(StateComponent... components) throws IOException {
        StateLog state = create(components);
        state.start();
        return state;
    }

    private void appendAsNewerBuild(String component, byte... change) throws Exception {
        broker.store
                .appendState(StateRecord.of(
                        component, change, broker.store.settings().storeHost()))
                .get();
    }

    private GenerationalFile levelFile() {
        return GenerationalFile.sealed(folder.resolve("state/level"), 2, FileOps.system());
    }

    @Test
    void firstRecordOfANewKindRaisesTheLevelForGood() throws Exception {
        try (StateLog state = start(old, recent)) {
            state.commit(old, new byte[] {1}).get();
            assertThat(state.level().inUse()).isEqualTo(1);

            state.commit(recent, new byte[] {2}).get();
            assertThat(recent.changes).containsExactly(2);
        }
        try (StateLog state = start(old, recent)) {
            assertThat(state.level().inUse()).isEqualTo(2);
        }
        assertThat(HexFormat.of().formatHex(levelFile().load().content().orElseThrow()))
                .matches(".{16}00000002");
    }

    @Test
    void replicaOfRelease15BlocksOnlyALaterLevel() throws Exception {
        try (StateLog state = start(old, recent)) {
            state.level().peers(() -> List.of(new GroupLevel.Peer("replica 3", 8, "remove it")));
            long end = broker.store.logEnd();

            assertThatThrownBy(() -> state.requireLevel(9))
                    .isInstanceOf(StoreRefused.class)
                    .hasMessageContainingAll("needs feature level 9", "replica 3 last reported level 8", "remove it");
            assertThat(broker.store.logEnd()).isEqualTo(end);
            state.requireLevel(8);
            assertThat(state.level().inUse()).isEqualTo(8);
        }
    }

    @Test
    void missingSnapshotIsALossOnlyOnceItsLevelIsInUse() throws Exception {
        try (StateLog state = start(old)) {
            state.commit(old, new byte[] {1}).get();
        }
        try (StateLog state = start(old, recent)) {
            assertThat(stale).isFalse();
            state.commit(recent, new byte[] {2}).get();
        }
        start(old, recent, new Recorder("lost", 2)).close();
        assertThat(stale).isTrue();
    }

    @Test
    void snapshotOfAHigherLevelFailsTheStart() throws Exception {
        start(old).close();
        levelFile()
                .write(ByteBuffer.allocate(12)
                        .putLong(0)
                        .putInt(Build.MAX_LEVEL + 1)
                        .array());

        assertStartFails("the store uses feature level " + (Build.MAX_LEVEL + 1));
    }

    @Test
    void recordOfAHigherLevelFailsTheStart() throws Exception {
        start(old).close();
        appendAsNewerBuild("level", new byte[] {0, 0, 0, Build.MAX_LEVEL + 1});

        assertStartFails("the store uses feature level " + (Build.MAX_LEVEL + 1));
    }

    @Test
    void recordOfAnUnknownComponentIsKeptForTheBuildThatKnowsIt() throws Exception {
        StateLog running = start(old);
        appendAsNewerBuild("recent", (byte) 2);
        appendAsNewerBuild("old", (byte) 1);
        await().untilAsserted(() -> assertThat(running.problem()).contains("unknown state component"));
        assertThatThrownBy(running::close).hasMessageContaining("upgrade this broker");
        assertThat(old.changes).isEmpty();
        assertStartFails("recent");

        start(old, recent).close();
        assertThat(recent.changes).containsExactly(2);
        assertThat(old.changes).containsExactly(1);
    }

    private void assertStartFails(String reason) throws IOException {
        try (StateLog state = create(old)) {
            assertThatThrownBy(state::start)
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll(reason, "upgrade this broker");
        }
    }

    private static final class Recorder implements StateComponent {
        final List<Integer> changes = new CopyOnWriteArrayList<>();
        private final String name;
        private final int level;

        Recorder(String name, int level) {
            this.name = name;
            this.level = level;
        }

        @Override
        public WayBack wayBack() {
            return WayBack.ends(name(), "It is lost.");
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public int featureLevel() {
            return level;
        }

        @Override
        public void restore(byte @Nullable [] snapshot) {}

        @Override
        public Snapshot snapshot() {
            return () -> new byte[0];
        }

        @Override
        public void apply(ByteBuffer change, long offset) {
            changes.add((int) change.get());
        }
    }
}
