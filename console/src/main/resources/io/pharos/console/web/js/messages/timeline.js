import { useResource } from "../api.js";
import { el } from "../dom.js";
import { dateTime, none } from "../format.js";
import { t } from "../i18n.js";
import { localized } from "../phrases.js";
import { path, withQuery } from "../router.js";
import { badge } from "../ui/parts.js";
import { loaded } from "../ui/states.js";
import { table } from "../ui/table.js";
import { groupLink, messageLink } from "./links.js";

/** @returns {Record<string, [Parameters<typeof badge>[0], string]>} */
const events = () => ({
    sent: ["plain", t("sent")],
    stored: ["plain", t("stored")],
    waiting: ["info", t("waiting")],
    committed: ["plain", t("committed")],
    rolled_back: ["warn", t("rolled back")],
    discarded: ["bad", t("discarded")],
    removed: ["warn", t("removed")],
    pending: ["info", t("pending")],
    filtered_out: ["plain", t("filtered out")],
    held: ["info", t("held")],
    consumed: ["ok", t("consumed")],
    passed: ["plain", t("passed")],
    expired: ["warn", t("expired")],
    retried: ["warn", t("retried")],
    dead: ["bad", t("dead letter")],
    reported: ["plain", t("reported")],
    malformed: ["bad", t("malformed")],
});

/**
 * @param {string} topic
 * @returns {Column<Api.TraceStep>[]}
 */
const columns = (topic) => [
    { title: t("Time"), class: "stored time", cell: ({ time }) => (time ? dateTime(time) : t("now")) },
    { title: t("Event"), class: "nowrap", cell: ({ event }) => badge(...(events()[event] ?? ["plain", t("unknown")])) },
    { title: t("Consumer group"), cell: ({ group }) => (group ? groupLink(group) : none()) },
    { title: t("Broker"), class: "nowrap wide", cell: ({ broker }) => broker || none() },
    {
        title: t("Details"),
        class: "prose",
        cell: ({ detail, waitsFor }) => [
            localized(detail),
            waitsFor && el("p", t("Blocked by"), " ", messageLink(topic, waitsFor)),
        ],
    },
];

/**
 * @param {string} topic
 * @param {Api.Traces} found
 */
function steps(topic, { traces }) {
    const all = traces.flatMap((trace) => trace.steps);
    return all.length === 0 ? el("p.muted", t("No matching message")) : table(all, columns(topic));
}

/**
 * What has happened to a message, and where it is now for each consumer group.
 * @param {{topic: string, id: string}} props
 */
export function Timeline({ topic, id }) {
    /** @type {Resource<Api.Traces>} */
    const resource = useResource(withQuery(path`/topics/${topic}/trace`, { id }), { intervalMillis: 0 });
    return el(
        "section.timeline",
        el("h3", t("Timeline")),
        loaded(resource, (found) => steps(topic, found)),
    );
}
