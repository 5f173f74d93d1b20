package io.pharos.broker.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.memory.TableLimit;
import org.junit.jupiter.api.Test;

class HostTotalsTest {
    @Test
    void twoHostsThatFillTheTableLeaveAReserveForOthers() {
        MemoryBudget memory = MemoryBudget.unlimited();
        HostTotals hosts = new HostTotals(new TableLimit.Description("locks", "locks", ""), 100, 160);
        hosts.countIn(memory.open("locks", MemoryBudget.Kind.STORED, 1));
        hosts.change("first", 100);
        assertThat(hosts.hasRoomFor("first", 1)).isFalse();
        hosts.change("second", 60);

        assertThat(hosts.hasRoomFor("second", 1)).isFalse();
        assertThat(hosts.hasRoomFor("other", 10)).isTrue();
        assertThat(hosts.hasRoomFor("other", 11)).isFalse();
        assertThat(memory.limits())
                .flatMap(limit -> limit.warning().stream().toList())
                .containsExactly("is at 100% of its limit of 160 locks, and host[first] has 100 of them");
    }
}
