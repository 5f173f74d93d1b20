package io.pharos.broker.core.statelog;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.EventLoop;
import io.pharos.base.FileOps;
import io.pharos.broker.MessagingFixture;
import io.pharos.broker.consume.pull.PullSettings;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The state thread is blocked until a test resumes it. */
class DirectCommitTest {
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private final Recorder recorder = new Recorder();
    private MessagingFixture broker;
    private StateLog state;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        broker = new MessagingFixture(directory.resolve("store"), new PullSettings(true, 1_000, true, 100), false);
        EventLoop thread = new EventLoop("state");
        thread.execute(resumed::join);
        state = new StateLog(broker.store, directory.resolve("state"), FileOps.system(), thread, broker.clock);
        state.register(recorder);
        state.start();
        state.lead();
    }

    @AfterEach
    void stop() throws Exception {
        resumed.complete(null);
        state.close();
        broker.close();
    }

    @Test
    void recordThatIsAloneNeedsNoOtherThread() throws Exception {
        state.commitDirectly(recorder, new byte[] {1}).join();
        state.commitDirectly(recorder, new byte[] {2}).join();
        state.catchUp();

        assertThat(recorder.changes).containsExactly(1, 2);
    }

    @Test
    void recordDoesNotOvertakeAnEarlierOne() {
        CompletableFuture<?> earlier = state.commit(recorder, new byte[] {1});
        CompletableFuture<?> direct = state.commitDirectly(recorder, new byte[] {2});
        assertThat(recorder.changes).isEmpty();

        resumed.complete(null);
        CompletableFuture.allOf(earlier, direct).join();

        assertThat(recorder.changes).containsExactly(1, 2);
    }

    @Test
    void callerDoesNotWaitForASnapshot() throws Exception {
        CompletableFuture<Void> capturing = new CompletableFuture<>();
        recorder.onSnapshot = () -> {
            capturing.complete(null);
            resumed.join();
        };
        state.snapshots().touch(recorder);
        Thread snapshots = new Thread(() -> state.snapshots().writeIfDue(Duration.ZERO));
        snapshots.start();
        capturing.join();

        CompletableFuture<?> direct = state.commitDirectly(recorder, new byte[] {1});
        assertThat(recorder.changes).isEmpty();
        resumed.complete(null);
        direct.join();
        snapshots.join();

        assertThat(recorder.changes).containsExactly(1);
    }

    private static final class Recorder implements StateComponent {
        final List<Integer> changes = new CopyOnWriteArrayList<>();
        volatile Runnable onSnapshot = () -> {};

        @Override
        public WayBack wayBack() {
            return WayBack.ends(name(), "It is lost.");
        }

        @Override
        public String name() {
            return "recorder";
        }

        @Override
        public void restore(byte @Nullable [] snapshot) {}

        @Override
        public Snapshot snapshot() {
            onSnapshot.run();
            return () -> new byte[0];
        }

        @Override
        public void apply(ByteBuffer change, long offset) {
            changes.add((int) change.get());
        }
    }
}
