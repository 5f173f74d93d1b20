import { el } from "../dom.js";
import { bytes, count, known } from "../format.js";
import { t } from "../i18n.js";
import { localized } from "../phrases.js";
import { path } from "../router.js";
import { icon } from "../ui/icons.js";
import { badge } from "../ui/parts.js";
import { banner, emptyState, loaded } from "../ui/states.js";

/**
 * Whether an operation fails, although no operator has stopped it.
 * @param {Api.Verdict} verdict
 */
const isFault = ({ status }) => !["ok", "stopped", "unknown"].includes(status);

/** @param {Api.Broker} broker */
const outageBanner = ({ name, sends, reads }) =>
    banner(
        "bad",
        isFault(reads) ? t("Sends to {0} and reads from it fail", name) : t("Sends to {0} fail", name),
        `${name} ${localized(sends.reason)}`,
        reads.status === "ok" && t("Consumers can still read."),
    );

/**
 * Renders a page of the cluster below its outages. These replace the warning that data of their servers is missing.
 * @param {Resource<Api.Cluster>} resource
 * @param {(data: Api.Cluster) => Children} render
 */
export function loadedCluster(resource, render) {
    if (!resource.data) return loaded(resource, render);
    const { cluster, failures } = resource.data;
    const failing = cluster.brokers.filter(({ sends }) => isFault(sends));
    const down = cluster.nameServers.filter(({ brokers }) => brokers === null).map(({ address }) => address);
    const named = [...failing.map(({ name }) => name), ...down];
    const others = failures.filter(({ target }) => !named.includes(target));
    return loaded({ ...resource, data: { cluster, failures: others } }, (data) => [
        failing.map(outageBanner),
        down.map((address) =>
            banner(
                down.length < cluster.nameServers.length ? "warn" : "bad",
                t("Name server {0} does not respond", address),
                localized(failures.find(({ target }) => target === address)?.detail ?? ""),
            ),
        ),
        render(data),
    ]);
}

/** @param {Api.Broker} broker */
export const brokerStatus = ({ sends }) =>
    ({
        ok: badge("ok", t("Writable")),
        stopped: badge("warn", t("Writes stopped")),
        too_few_replicas: badge("bad", t("Too few replicas")),
        store_failure: badge("bad", t("Disk rejects sends")),
        unknown: badge("warn", t("Access denied")),
        unreachable: badge("bad", t("No response")),
        no_master: badge("bad", t("No master")),
        group_down: badge("bad", t("Down")),
    })[sends.status];

/** @param {{state: Api.ReplicaState}} replica */
export const replicaStatus = ({ state }) =>
    ({
        up: badge("ok", t("Online")),
        denied: badge("warn", t("Access denied")),
        unreachable: badge("bad", t("No response")),
        unregistered: badge("bad", t("Not registered")),
        down: badge("bad", t("Down")),
    })[state];

/** @param {Api.Replica} replica */
export const roleName = ({ role, id }) => (role === "master" ? t("Master") : t("Slave {0}", id));

export const noBrokers = () =>
    emptyState(
        "brokers",
        t("No broker is registered"),
        t("Start one with this command:"),
        el("code.command", "pharos broker -n ADDRESSES"),
    );

/** @param {Api.NameServer} server */
const nameServer = (server) =>
    el(
        "li.node",
        { class: server.brokers === null && "down" },
        icon("nameServer"),
        el("div", el("div.node-title", t("Name server")), el("div.mono.muted", server.address)),
        server.brokers === null ? badge("bad", t("No response")) : badge("ok", t("Online")),
    );

/** @param {Api.Replica} replica */
function replicaRow(replica) {
    const figure =
        replica.role === "master"
            ? [el("div", count(replica.stats?.inPerSecond)), el("div.muted", t("msg/s in"))]
            : [el("div", known(replica.lagBytes, bytes)), el("div.muted", t("behind"))];
    return el(
        `li.replica.${replica.role}`,
        el(`span.dot.${replica.stats ? "ok" : "bad"}`),
        el("div.grow", el("div.node-title", roleName(replica)), el("div.mono.muted", replica.address)),
        replica.stats ? el("div.figure", figure) : replicaStatus(replica),
    );
}

/** @param {Api.Broker} broker */
function brokerGroup(broker) {
    const fences = new Set(broker.fences.map(({ topic, reason }) => (topic ? `${topic}: ${reason}` : reason)));
    return el(
        "li.broker-group",
        { class: isFault(broker.sends) ? "down" : broker.writesStopped && "stopped" },
        el(
            "div.broker-title",
            el("a.name.grow", { href: path`/brokers/${broker.name}`, title: broker.cluster }, broker.name),
            brokerStatus(broker),
        ),
        el("ul", broker.replicas.map(replicaRow)),
        [...fences].map((fence) => el("p.fence", t("Stop-write: {0}", fence))),
    );
}

/**
 * Draws the name servers above the broker groups that register with them.
 * @param {Api.Cluster["cluster"]} cluster
 */
export function topology({ nameServers, brokers }) {
    const responds = nameServers.some((server) => server.brokers !== null);
    const absent = responds
        ? noBrokers()
        : emptyState("warning", t("The brokers are unknown until a name server responds"));
    return el(
        "div.topology",
        el("ul.tier.name-servers", nameServers.map(nameServer)),
        brokers.length > 0 ? el("ul.tier.broker-groups", brokers.map(brokerGroup)) : absent,
    );
}
