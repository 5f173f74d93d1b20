import { h } from "preact";
import { useResource } from "../api.js";
import { el } from "../dom.js";
import { count, none, number, sum } from "../format.js";
import { t } from "../i18n.js";
import { MessageBrowser } from "../messages/browser.js";
import { path } from "../router.js";
import { action, deleteAction } from "../ui/dialog.js";
import { badge, card, chips, meter, page, permissionBadge, stats, tabs } from "../ui/parts.js";
import { loaded } from "../ui/states.js";
import { pagedTable, table } from "../ui/table.js";
import { LiteTopics } from "./lite-topics.js";
import { purgeAction } from "./repairs.js";
import { Route } from "./route.js";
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
        { title: t("Broker"), cell: ({ broker }) => el("a.name", { href: path`/brokers/${broker}` }, broker) },
        { title: t("Read queues"), class: "number", cell: (row) => number(row.readQueues) },
        { title: t("Write queues"), class: "number", cell: (row) => number(row.writeQueues) },
        { title: t("Permission"), cell: (row) => permissionBadge(row.permission) },
        { title: t("Attributes"), cell: attributes },
    ]);
    const offsets = pagedTable(rows, [
        { title: t("Broker"), cell: (row) => row.broker },
        { title: t("Queue"), class: "number", cell: (row) => row.id },
        { title: t("Min offset"), class: "number", cell: (row) => number(row.min) },
        { title: t("Max offset"), class: "number", cell: (row) => number(row.max) },
        { title: t("Messages"), class: "number", cell: (row) => number(row.size) },
        { title: "", class: "bar", cell: (row) => meter(row.size / largest) },
    ]);
    return el("div.stack", card(t("Settings"), null, settings), card(t("Queues"), null, offsets));
}

/** @param {Api.Topic} topic */
function summary({ brokers, failures }) {
    const complete = failures.length === 0;
    const rows = queuesOf(brokers);
    const groups = [...new Set(brokers.flatMap((placement) => placement.groups))].sort();
    const noGroups = complete ? 0 : count(null);
    return stats([
        [t("Retained messages"), count(complete ? sum(rows.map(({ size }) => size)) : null)],
        [t("Queues"), count(complete ? rows.length : null)],
        [t("Brokers"), count(complete ? brokers.length : null)],
        [t("Consumer groups"), groups.length > 0 ? chips(groups, (group) => path`/groups/${group}`, 8) : noGroups],
    ]);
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
    /** @param {Api.Topic} topic */
    const content = (topic) => [
        summary(topic),
        tabs([
            [base, t("Queues"), tab !== "messages" && tab !== "route" && tab !== "lite"],
            ...liteTab(topic),
            [`${base}/messages`, t("Messages"), tab === "messages"],
            [`${base}/route`, t("Route"), tab === "route"],
        ]),
        tab === "messages"
            ? h(MessageBrowser, { topic: name })
            : tab === "route"
              ? h(Route, { topic: name })
              : tab === "lite"
                ? h(LiteTopics, { topic: name })
                : queues(topic.brokers),
    ];
    // The name servers can tell why a topic is missing.
    const missing = resource.error && !resource.data && h(Route, { topic: name, quiet: true });
    return page({ title: name, parent: [t("Topics"), "/topics"], actions }, loaded(resource, content), missing);
}
