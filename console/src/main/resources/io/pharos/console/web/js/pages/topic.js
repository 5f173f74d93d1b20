import { h } from "preact";
import { useResource, useSeesCluster } from "../api.js";
import { el } from "../dom.js";
import { bytes, count, known, none, number, sum } from "../format.js";
import { t } from "../i18n.js";
import { MessageBrowser } from "../messages/browser.js";
import { path } from "../router.js";
import { brokerChips } from "../ui/broker-chips.js";
import { action, deleteAction } from "../ui/dialog.js";
import { ageChart, consumed, failureChart, History, lagChart, produced, rateChart } from "../ui/history.js";
import { badge, card, chips, meter, page, permissionBadge, stats, tabs } from "../ui/parts.js";
import { loaded } from "../ui/states.js";
import { pagedTable, table } from "../ui/table.js";
import { LiteTopics } from "./lite-topics.js";
import { purgeAction } from "./repairs.js";
import { Route } from "./route.js";
import { Timers } from "./timers.js";
import { EditTopic, SendMessage } from "./topic-dialogs.js";

/** @param {Api.Placement[]} placements */
const queuesOf = (placements) =>
    placements.flatMap(({ broker, queues }) =>
        queues.map(({ min, max }, id) => ({ broker, id, min, max, size: max - min })),
    );

/** @param {Api.Placement} placement */
function attributes({ ordered, attributes }) {
    const all = [...(ordered ? [t("Ordered topic")] : []), ...Object.entries(attributes).map((pair) => pair.join("="))];
    return all.length > 0
        ? el(
              "span.chips",
              all.map((text) => badge("plain", text)),
          )
        : none();
}

/** @param {Api.Placement[]} placements */
function queues(placements) {
    const rows = queuesOf(placements);
    const largest = rows.reduce((max, { size }) => Math.max(max, size), 1);
    const settings = table(placements, [
        { title: t("Broker"), cell: ({ broker }) => brokerChips([broker]) },
        { title: t("Read queues"), class: "number", cell: (row) => number(row.readQueues) },
        { title: t("Write queues"), class: "number", cell: (row) => number(row.writeQueues) },
        { title: t("Permission"), cell: (row) => permissionBadge(row.permission) },
        { title: t("Attributes"), cell: attributes },
    ]);
    const offsets = pagedTable(rows, [
        { title: t("Broker"), value: (row) => row.broker, cell: (row) => row.broker },
        { title: t("Queue"), class: "number", descending: false, value: (row) => row.id, cell: (row) => row.id },
        { title: t("Min offset"), class: "number wide", value: (row) => row.min, cell: (row) => number(row.min) },
        { title: t("Max offset"), class: "number wide", value: (row) => row.max, cell: (row) => number(row.max) },
        { title: t("Messages"), class: "number", value: (row) => row.size, cell: (row) => number(row.size) },
        { title: "", class: "bar wide", cell: (row) => meter(row.size / largest) },
    ]);
    return el("div.stack", card(t("Settings"), null, settings), card(t("Queues"), null, offsets));
}

/** @param {Api.Topic} topic */
function summary({ brokers, size, failures }) {
    const complete = failures.length === 0;
    const rows = queuesOf(brokers);
    const groups = [...new Set(brokers.flatMap((placement) => placement.groups))].sort();
    const noGroups = complete ? 0 : count(null);
    return stats([
        [t("Retained messages"), count(complete ? sum(rows.map(({ size }) => size)) : null)],
        [t("Size"), known(size?.bytes, bytes)],
        [t("Queues"), count(complete ? rows.length : null)],
        [t("Brokers"), count(complete ? brokers.length : null)],
        [t("Consumer groups"), groups.length > 0 ? chips(groups, (group) => path`/groups/${group}`, 8) : noGroups],
    ]);
}

/** @param {{topic: string}} props */
function Charts({ topic }) {
    const seesCluster = useSeesCluster();
    return h(History, {
        path: path`/topics/${topic}/history`,
        specs: seesCluster
            ? [rateChart(produced(), consumed()), lagChart(), ageChart(), failureChart()]
            : [rateChart(produced())],
        note: seesCluster ? t("Summed over the topic's groups.") : t("Each group's page has its own charts."),
    });
}

/** @param {string} topic */
export const sendAction = (topic) =>
    action({
        label: t("Send message"),
        icon: "send",
        style: "primary",
        dialog: (onClose) => h(SendMessage, { topic, onClose }),
    });

/** @param {{name: string, tab?: string}} props */
export function Topic({ name, tab }) {
    const base = path`/topics/${name}`;
    /** @type {Resource<Api.Topic>} */
    const resource = useResource(base, { intervalMillis: 5000 });
    const placements = resource.data?.brokers;
    const complete = resource.data?.failures.length === 0;
    const actions = placements && [
        deleteAction({
            name,
            warning: t("This deletes the topic with all its messages, its quota and its rights."),
            path: base,
            list: "/topics",
        }),
        purgeAction(name),
        action({
            label: t("Edit"),
            icon: "edit",
            dialog: (onClose) => h(EditTopic, { name, placements, complete, onClose }),
        }),
        sendAction(name),
    ];
    /** @type {(topic: Api.Topic) => [string, string, boolean][]} */
    const liteTab = ({ brokers }) =>
        brokers.some(({ attributes }) => attributes["message.type"] === "LITE")
            ? [[`${base}/lite`, t("Lite topics"), tab === "lite"]]
            : [];
    /** @type {Record<string, Children>} */
    const views = {
        charts: h(Charts, { topic: name }),
        lite: h(LiteTopics, { topic: name }),
        messages: h(MessageBrowser, { topic: name }),
        route: h(Route, { topic: name }),
        timers: h(Timers, { topic: name }),
    };
    const view = tab && Object.hasOwn(views, tab) ? views[tab] : null;
    /** @param {Api.Topic} topic */
    const content = (topic) => [
        summary(topic),
        tabs([
            [base, t("Queues"), !view],
            [`${base}/charts`, t("Charts"), tab === "charts"],
            ...liteTab(topic),
            [`${base}/messages`, t("Messages"), tab === "messages"],
            [`${base}/timers`, t("Timers"), tab === "timers"],
            [`${base}/route`, t("Route"), tab === "route"],
        ]),
        view ?? queues(topic.brokers),
    ];
    // The name servers can tell why a topic is missing.
    const missing = resource.error && !resource.data && h(Route, { topic: name, quiet: true });
    return page({ title: name, parent: [t("Topics"), "/topics"], actions }, loaded(resource, content), missing);
}
