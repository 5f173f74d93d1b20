package io.pharos.broker.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A queue never has two consumers that both trust their lock. */
class OrphanedLocksTest {
    private final ClientWorld world = new ClientWorld();
    private final FakeConnection holder = world.connect();
    private final FakeConnection rival = world.connect();

    @BeforeEach
    void lock() {
        world.beat(holder, "a", "g");
        world.beat(rival, "b", "g");
        assertThat(world.lock(holder, "a", "g", 0)).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"DISCONNECTED", "SILENT", "DROPPED"})
    void aLostHolderKeepsItsLockWhileItTrustsItAndThenTheGroupRebalances(Leaving reason) {
        world.advance(Duration.ofSeconds(2));
        switch (reason) {
            case DISCONNECTED -> world.close(holder);
            case SILENT -> world.respond(holder);
            default -> world.beat(holder, "a", "other");
        }
        world.advance(Duration.ofSeconds(32));
        assertThat(world.events).contains("left g a " + reason);
        assertThat(world.lock(rival, "b", "g", 0)).isZero();
        int notified = world.timesNotified(rival);

        world.advance(Duration.ofSeconds(2));

        assertThat(world.timesNotified(rival)).isEqualTo(notified + 1);
        assertThat(world.lock(rival, "b", "g", 0)).isOne();
    }

    @Test
    void aHolderThatReconnectsRenewsItsLockForTheFullMinute() {
        world.close(holder);
        assertThat(world.lock(world.connect(), "a", "g", 0)).isOne();

        world.advance(Duration.ofSeconds(59));

        assertThat(world.lock(rival, "b", "g", 0)).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unregisteringReleasesAtOnce(boolean reconnected) {
        if (reconnected) {
            world.close(holder);
        }

        world.clients.unregister("a", null, "g", reconnected ? world.connect() : holder);

        assertThat(world.lock(rival, "b", "g", 0)).isOne();
    }
}
