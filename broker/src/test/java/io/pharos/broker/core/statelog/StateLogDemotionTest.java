package io.pharos.broker.core.statelog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.EventLoop;
import io.pharos.base.FileOps;
import io.pharos.broker.MessagingFixture;
import io.pharos.broker.consume.pull.PullSettings;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateLogDemotionTest {
    @TempDir
    private Path folder;

    @Test
    void demotionDuringACatchUpSkipsNoRecord() throws Exception {
        try (MessagingFixture broker =
                        new MessagingFixture(folder.resolve("store"), new PullSettings(true, 1_000, true, 100), false);
                StateLog state = new StateLog(
                        broker.store,
                        folder.resolve("state"),
                        FileOps.system(),
                        new EventLoop("state"),
                        broker.clock)) {
            Thread demotion = new Thread(state::follow);
            Recorder recorder = new Recorder(() -> {
                demotion.start();
                await().until(() ->
                        Set.of(Thread.State.WAITING, Thread.State.TERMINATED).contains(demotion.getState()));
            });
            state.register(recorder);
            var unused = state.commit(recorder, new byte[] {1});
            state.lead();
            unused = state.commit(recorder, new byte[] {2});
            await().until(() -> broker.store.log().confirmed() == broker.store.logEnd());

            state.catchUp();
            demotion.join();
            state.catchUp();

            assertThat(recorder.changes).containsExactly(1, 2);
        }
    }

    private static final class Recorder implements StateComponent {
        final List<Integer> changes = new ArrayList<>();
        private final Runnable onFirstChange;

        Recorder(Runnable onFirstChange) {
            this.onFirstChange = onFirstChange;
        }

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
            return () -> new byte[0];
        }

        @Override
        public void apply(ByteBuffer change, long offset) {
            changes.add((int) change.get());
            if (changes.size() == 1) {
                onFirstChange.run();
            }
        }
    }
}
