import { h } from "preact";
import { useResource } from "../api.js";
import { el } from "../dom.js";
import { count } from "../format.js";
import { t } from "../i18n.js";
import { path } from "../router.js";
import { Chart } from "../ui/chart.js";
import { icon } from "../ui/icons.js";
import { badge, card, page, stats } from "../ui/parts.js";
import { emptyState, errorState, loading } from "../ui/states.js";
import { loadedCluster, topology } from "./topology.js";

const MAX_FINDINGS = 100;
const OUTAGE_CHECKS = ["group_down", "no_master", "unreachable", "duplicate_broker", "store_replaced"];
const GROUP_CHECKS = ["duplicate_client_id", "mixed_subscriptions", "stuck_queue", "no_progress"];

/** @returns {Record<string, string>} */
const checkNames = () => ({
    unreachable: t("Unreachable"),
    advertised_address: t("Advertised address"),
    name_servers_disagree: t("Name servers disagree"),
    stop_write: t("Writes stopped"),
    disk: t("Disk"),
    storage: t("Storage"),
    duplicate_client_id: t("Duplicate client ID"),
    mixed_subscriptions: t("Mixed subscriptions"),
    stuck_queue: t("Stuck queue"),
    no_progress: t("No progress"),
    no_master: t("No master"),
    group_down: t("Broker group down"),
    replication: t("Replication"),
    sync_state_set: t("Sync state set"),
    controller: t("Controller"),
    mirror: t("Second region"),
    access: t("Access control"),
    quotas_differ: t("Quotas differ"),
    drift: t("Broker groups differ"),
    duplicate_broker: t("Duplicate broker name"),
    store_replaced: t("Store replaced"),
    paused_group: t("Paused"),
    lane: t("Lanes"),
    key_order: t("Order of keys"),
    left_topic: t("Abandoned topic"),
    not_checked: t("Not checked"),
});

/** @param {Api.Finding} finding */
function findingItem({ check, subject, problem, remedy }) {
    const name = GROUP_CHECKS.includes(check)
        ? el("a.name", { href: path`/groups/${subject}` }, subject)
        : el("span.name", subject);
    return el(
        "li.finding",
        { class: OUTAGE_CHECKS.includes(check) && "bad" },
        icon("warning"),
        el(
            "div.grow",
            el("div", el("strong", checkNames()[check] ?? check), " · ", name),
            el("p", problem),
            el("p.muted", t("Remedy: {0}", remedy)),
        ),
    );
}

function Doctor() {
    /** @type {Resource<{findings: Api.Finding[]}>} */
    const { data, error } = useResource("/doctor", { intervalMillis: 10_000 });
    if (error || !data) return card(t("Health checks"), null, error ? errorState(error) : loading());
    const findings = [
        ...data.findings.filter(({ check }) => OUTAGE_CHECKS.includes(check)),
        ...data.findings.filter(({ check }) => !OUTAGE_CHECKS.includes(check)),
    ];
    return card(
        t("Health checks"),
        findings.length > 0 && badge("warn", findings.length),
        findings.length > 0
            ? el("ul.findings", { tabIndex: 0 }, findings.slice(0, MAX_FINDINGS).map(findingItem))
            : emptyState(
                  "ok",
                  t("No problems found"),
                  t("Checked addresses, name servers, stop-writes, disks, client IDs and subscriptions."),
              ),
    );
}

/** @param {Api.Sample[]} samples */
function charts(samples) {
    /** @type {(title: string, unit: string, series: import("../ui/chart.js").Series[]) => Children} */
    const chart = (title, unit, series) =>
        card(title, el("span.muted", unit), el("div.chart-frame", h(Chart, { title, samples, series })));
    return el(
        "div.columns",
        chart(t("Throughput"), t("msg/s"), [
            { label: t("Produced"), color: "#4f7cff", value: (sample) => sample.inPerSecond },
            { label: t("Consumed"), color: "#14b8a6", value: (sample) => sample.outPerSecond },
        ]),
        chart(t("Consumer lag"), t("messages"), [{ label: t("Lag"), color: "#f59e0b", value: (sample) => sample.lag }]),
    );
}

export function Overview() {
    /** @type {Resource<Api.Cluster>} */
    const resource = useResource("/cluster", { intervalMillis: 2000 });
    /** @type {Resource<{samples: Api.Sample[]}>} */
    const history = useResource("/samples", { intervalMillis: 2000 });
    const samples = history.data?.samples ?? [];
    const latest = history.error ? undefined : samples.at(-1);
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
                [t("Consumed"), count(latest?.outPerSecond), t("msg/s")],
                [t("Consumer lag"), count(latest?.lag), typeof latest?.lag === "number" && t("messages")],
            ]),
            charts(samples),
            el("div.columns.wide-first", card(t("Cluster"), null, topology(cluster)), h(Doctor, null)),
        ];
    };
    const clusters = new Set(resource.data?.cluster.brokers.map(({ cluster }) => cluster));
    return page(
        { title: t("Overview"), badges: [...clusters].map((name) => badge("plain", name)) },
        loadedCluster(resource, content),
    );
}
