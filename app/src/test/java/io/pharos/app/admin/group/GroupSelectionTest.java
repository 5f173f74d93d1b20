package io.pharos.app.admin.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.group.GroupSelection;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupSelectionTest {
    private static final List<GroupAdmin.Summary> GROUPS = List.of(
            group("healthy", 1, 0, false),
            group("troubled", 1, 1, false),
            group("stopped", 0, 0, false),
            group("paused", 0, 0, true));

    private static GroupAdmin.Summary group(String name, int members, int findings, boolean paused) {
        return new GroupAdmin.Summary(name, members, 0L, findings, List.of(), paused, 0L);
    }

    private static List<GroupAdmin.Summary> select(GroupSelection.State state) {
        return new GroupSelection(GroupSelection.Sort.NAME, state, 0, Duration.ZERO).apply(GROUPS);
    }

    @Test
    void onlineIncludesGroupsWithFindingsAndOfflineOmitsPausedOnes() {
        assertThat(select(GroupSelection.State.ONLINE))
                .extracting(GroupAdmin.Summary::name)
                .containsExactly("healthy", "troubled");
        assertThat(select(GroupSelection.State.OFFLINE))
                .extracting(GroupAdmin.Summary::name)
                .containsExactly("stopped");
    }
}
