import { useResource } from "../api.js";
import { el } from "../dom.js";
import { bytes, count, duration, known, none } from "../format.js";
import { t } from "../i18n.js";
import { path } from "../router.js";
import { meter, page } from "../ui/parts.js";
import { emptyState } from "../ui/states.js";
import { pagedTable } from "../ui/table.js";
import { replicationCards, restartProgress } from "./replication.js";
import { brokerStatus, loadedCluster, noBrokers, replicaStatus, roleName } from "./topology.js";

const DISK_WARNING_PERCENT = 75;

/** @param {number} percent */
const disk = (percent) =>
    el("span.disk", meter(percent / 100, percent > DISK_WARNING_PERCENT ? "warn" : "info"), `${percent}%`);

/** @param {{broker: Api.Broker, replica: Api.Replica}} row */
const status = ({ broker, replica }) =>
    replica === broker.replicas[0] ? brokerStatus(broker) : replicaStatus(replica);

/**
 * One row for each master and slave.
 * @param {Api.Broker[]} brokers
 */
export const replicaTable = (brokers) =>
    pagedTable(
        brokers.flatMap((broker) => broker.replicas.map((replica) => ({ broker, replica, stats: replica.stats }))),
        [
            {
                title: t("Name"),
                class: "nowrap",
                value: ({ broker }) => broker.name,
                cell: ({ broker }) => [
                    el("a.name", { href: path`/brokers/${broker.name}` }, broker.name),
                    el("p.muted", broker.cluster),
                ],
            },
            {
                title: t("Role"),
                class: "nowrap",
                cell: ({ replica }) => [roleName(replica), el("p.mono.muted", replica.address)],
            },
            { title: t("Status"), cell: status },
            { title: t("Version"), cell: ({ stats }) => (stats ? stats.version : none()) },
            {
                title: t("In, msg/s"),
                class: "number",
                value: ({ stats }) => stats?.inPerSecond ?? -1,
                cell: ({ stats }) => (stats ? count(stats.inPerSecond) : none()),
            },
            {
                title: t("Out, msg/s"),
                class: "number",
                value: ({ stats }) => stats?.outPerSecond ?? -1,
                cell: ({ stats }) => (stats ? count(stats.outPerSecond) : none()),
            },
            {
                title: t("Replica lag"),
                class: "number",
                cell: ({ replica }) =>
                    replica.role === "master" || !replica.stats ? none() : known(replica.lagBytes, bytes),
            },
            {
                title: t("Disk"),
                descending: true,
                value: ({ stats }) => stats?.diskPercent ?? -1,
                cell: ({ stats }) => (stats ? known(stats.diskPercent, disk) : none()),
            },
            {
                title: t("Uptime"),
                class: "number",
                value: ({ stats }) => stats?.uptimeSeconds ?? -1,
                cell: ({ stats }) => (stats ? duration(stats.uptimeSeconds * 1000) : none()),
            },
        ],
    );

export function Brokers() {
    /** @type {Resource<Api.Cluster>} */
    const resource = useResource("/cluster");
    /** @type {Resource<Api.Replication>} */
    const replication = useResource("/replication");
    /** @param {Api.Cluster} data */
    const content = ({ cluster }) => {
        if (cluster.brokers.length > 0) return replicaTable(cluster.brokers);
        return cluster.nameServers.some((server) => server.brokers !== null)
            ? noBrokers()
            : emptyState("warning", t("The brokers are unknown until a name server responds"));
    };
    return page(
        { title: t("Brokers") },
        restartProgress(replication.data),
        loadedCluster(resource, (data) => el("div.card", content(data))),
        replicationCards(replication.data),
    );
}
