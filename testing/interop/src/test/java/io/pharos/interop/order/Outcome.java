package io.pharos.interop.order;

import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;

/**
 * What one job has done to one topic.
 *
 * @param notices the lines about the topic that Pharos's commands have printed
 */
record Outcome(
        Operator operator,
        Job job,
        Workload workload,
        Map<Group, TopicLoad.Figures> figures,
        MoveWatch.Events events,
        List<String> notices) {
    boolean isPromisedOrder() {
        return workload.isPromisedOrder(operator)
                && (job != Job.FIRST_MESSAGES || !workload.kind().followsRoutes());
    }

    String title() {
        return operator + " " + job + " " + workload.topic();
    }

    /** Checks the rules that depend on no duration. */
    void check(SoftAssertions softly) {
        softly.assertThat(figures.get(Group.KEEPS_UP).failedSends())
                .as("%s: failed sends", title())
                .isZero();
        if (isPromisedOrder()) {
            figures.forEach((group, own) -> softly.assertThat(own.outOfOrder())
                    .as("%s: out of order in group %s, with %s", title(), group, events)
                    .isZero());
        } else {
            checkNothingIsAdded(softly);
        }
        if (operator == Operator.PHAROS_COMMANDS && job != Job.FIRST_MESSAGES) {
            checkNotices(softly);
        }
    }

    /** The routes are those of Apache RocketMQ, and no group waits. */
    private void checkNothingIsAdded(SoftAssertions softly) {
        softly.assertThat(events.heldGroups()).as("%s: held groups", title()).isEmpty();
        softly.assertThat(events.routes())
                .as("%s: routes", title())
                .isNotEmpty()
                .allMatch(route -> route.orderConf().isEmpty(), "has no orderTopicConf");
        softly.assertThat(events.routeChanges())
                .as("%s: changes of a broker's queues in %s", title(), events.routes())
                .isLessThanOrEqualTo(job == Job.RESTART ? 2 : 1);
    }

    private void checkNotices(SoftAssertions softly) {
        String text = String.join("\n", notices);
        // A promise for some kinds of producer names them after "for".
        String promise = "the keys of topic " + workload.topic() + " move in order"
                + (workload.kind().followsRoutes() ? "(?! for)" : "");
        if (isPromisedOrder()) {
            softly.assertThat(text).as(title()).containsPattern(promise).doesNotContain("without order");
        } else {
            softly.assertThat(text)
                    .as(title())
                    .contains("without order", "follow routes")
                    .doesNotContainPattern(promise);
        }
    }
}
