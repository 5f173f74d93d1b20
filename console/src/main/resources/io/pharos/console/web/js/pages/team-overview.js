import { h } from "preact";
import { useResource } from "../api.js";
import { count } from "../format.js";
import { t } from "../i18n.js";
import { charts, delivered, lagChart, produced, rangePicker, rateChart, useHistory } from "../ui/history.js";
import { excerpt } from "../ui/listing.js";
import { page, stats } from "../ui/parts.js";
import { emptyState, incomplete, loaded } from "../ui/states.js";
import { Findings } from "./findings.js";
import { groupColumns } from "./groups.js";
import { topicColumns } from "./topics.js";

const ROWS = 10;

/** For a user that has rights on some topics and groups, and none on the cluster. */
export function TeamOverview() {
    /** @type {Resource<Api.Groups>} */
    const groups = useResource(`/groups?sort=state&limit=${ROWS}`, { intervalMillis: 5000 });
    /** @type {Resource<Api.Topics>} */
    const topics = useResource(`/topics?sort=bytes&limit=${ROWS}`, { intervalMillis: 10_000 });
    const { data: history, error } = useHistory("/history");
    const last = error || history?.failures.length ? undefined : history?.points.at(-1);
    const latest = last?.complete ? last : undefined;
    return page(
        {
            title: t("Overview"),
            subtitle: t("The topics and groups on which you have rights."),
            actions: rangePicker(),
        },
        stats([
            [t("Topics"), count(topics.data?.total)],
            [t("Consumer groups"), count(groups.data?.total)],
            [t("Produced"), count(latest?.producedPerSecond), t("msg/s")],
            [t("Delivered"), count(latest?.deliveredPerSecond), t("msg/s")],
            [t("Consumer lag"), count(latest?.lag), latest && t("messages")],
        ]),
        h(Findings, { checked: t("Checked your consumer groups and topics.") }),
        loaded(groups, (data) =>
            excerpt(
                {
                    title: t("Consumer groups"),
                    href: "/groups?sort=state",
                    total: data.total,
                    empty: emptyState("groups", t("No consumer groups yet")),
                },
                data.groups,
                groupColumns(data),
            ),
        ),
        incomplete(history?.failures),
        charts(history?.points ?? [], [rateChart(produced(), delivered()), lagChart()]),
        loaded(topics, (data) =>
            excerpt(
                {
                    title: t("Topics"),
                    href: "/topics?sort=bytes",
                    total: data.total,
                    empty: emptyState("topics", t("No topics yet")),
                },
                data.topics,
                topicColumns(),
            ),
        ),
    );
}
