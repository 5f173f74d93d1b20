import { h } from "preact";
import { useResource } from "../api.js";
import { el } from "../dom.js";
import { count } from "../format.js";
import { t } from "../i18n.js";
import { charts, consumed, delivered, lagChart, produced, rangePicker, rateChart, useHistory } from "../ui/history.js";
import { excerpt } from "../ui/listing.js";
import { badge, card, page, stats } from "../ui/parts.js";
import { Findings } from "./findings.js";
import { groupColumns } from "./groups.js";
import { loadedCluster, topology } from "./topology.js";

const GROUP_ROWS = 5;

/** Samples are taken only while a browser is open. A longer interval is drawn as a gap. */
const MAX_SAMPLE_MILLIS = 15_000;

/**
 * @param {Api.Sample} sample
 * @returns {Api.Point}
 */
const toPoint = ({ timeMillis, inPerSecond, outPerSecond, lag }) => ({
    timeMillis,
    durationMillis: MAX_SAMPLE_MILLIS,
    complete: true,
    producedPerSecond: inPerSecond,
    deliveredPerSecond: outPerSecond,
    consumedPerSecond: null,
    retriesPerSecond: 0,
    deadLettersPerSecond: 0,
    lag,
    ageMillis: 0,
});

function SlowestGroups() {
    /** @type {Resource<Api.Groups>} */
    const { data } = useResource(`/groups?sort=lag&limit=${GROUP_ROWS}`, { intervalMillis: 5000 });
    if (!data?.total) return null;
    const list = { title: t("Groups with the most lag"), href: "/groups?sort=lag", total: data.total };
    return excerpt(list, data.groups, groupColumns(data));
}

export function Overview() {
    /** @type {Resource<Api.Cluster>} */
    const resource = useResource("/cluster", { intervalMillis: 2000 });
    /** @type {Resource<{samples: Api.Sample[]}>} */
    const live = useResource("/samples", { intervalMillis: 2000 });
    const samples = live.data?.samples ?? [];
    const latest = live.error ? undefined : samples.at(-1);
    const history = useHistory("/history").data;
    // Apache RocketMQ's brokers have no part in the history, but they have one in the samples.
    const hasHistory = !!history?.points.some(({ complete }) => complete);
    const points = history && hasHistory ? history.points : samples.map(toPoint);
    /** @param {Api.Cluster} data */
    const content = ({ cluster }) => {
        const nameServers = cluster.nameServers.filter((server) => server.brokers !== null).length;
        const replicas = cluster.brokers.flatMap((broker) => broker.replicas);
        // A broker that denies this user its statistics is running.
        const brokers = replicas.filter(({ stats, state }) => stats || state === "denied").length;
        return [
            stats([
                [t("Name servers online"), nameServers, `/ ${cluster.nameServers.length}`],
                [
                    t("Brokers online"),
                    count(nameServers > 0 ? brokers : null),
                    nameServers > 0 && `/ ${replicas.length}`,
                ],
                [t("Produced"), count(latest?.inPerSecond), t("msg/s")],
                [t("Delivered"), count(latest?.outPerSecond), t("msg/s")],
                [t("Consumer lag"), count(latest?.lag), typeof latest?.lag === "number" && t("messages")],
            ]),
            charts(points, [rateChart(produced(), hasHistory ? consumed() : delivered()), lagChart()]),
            el(
                "div.columns.wide-first",
                card(t("Cluster"), null, topology(cluster)),
                h(Findings, {
                    checked: t("Checked addresses, name servers, stop-writes, disks, client IDs and subscriptions."),
                }),
            ),
            h(SlowestGroups, null),
        ];
    };
    const clusters = new Set(resource.data?.cluster.brokers.map(({ cluster }) => cluster));
    return page(
        {
            title: t("Overview"),
            badges: [...clusters].map((name) => badge("plain", name)),
            actions: hasHistory && rangePicker(),
        },
        loadedCluster(resource, content),
    );
}
