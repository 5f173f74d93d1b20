import { Fragment, h } from "preact";
import { useState } from "preact/hooks";
import { el } from "../dom.js";
import { bytes, dateTime, none, number } from "../format.js";
import { t } from "../i18n.js";
import { withQuery } from "../router.js";
import { icon } from "../ui/icons.js";
import { badge } from "../ui/parts.js";
import { cells, tableHead } from "../ui/table.js";
import { Body } from "./body.js";
import { Timeline } from "./timeline.js";

/** The API's default number of messages in a response. */
export const LIMIT = 50;

const PREVIEW_CHARS = 200;

/**
 * @param {string} topic
 * @param {string} id
 */
export const messageUrl = (topic, id) => withQuery("/messages", { topic, by: "id", id });

/** @param {[string, Children][]} entries */
const facts = (entries) =>
    el(
        "dl.facts",
        entries.map(([name, value]) => [el("dt", name), el("dd", value)]),
    );

/** @param {Api.Message} message */
function details(message) {
    // The system topic that holds a delayed message cannot be searched.
    const topic = message.topic.startsWith("%") ? message.topic : (message.properties.REAL_TOPIC ?? message.topic);
    const url = messageUrl(topic, message.offsetId);
    return el(
        "div.message-details",
        h(Body, { message, url }),
        el(
            "div",
            facts([
                [t("Message ID"), message.id],
                [t("Offset ID"), el("a", { href: url }, message.offsetId)],
                [t("Producer"), message.bornHost],
                [t("Created"), dateTime(message.bornTime)],
                [t("Retries"), number(message.reconsumeTimes)],
            ]),
            el("h3", t("Properties")),
            facts(Object.entries(message.properties)),
        ),
        // A retry or dead letter is a step in the timeline of its original.
        h(Timeline, { topic: message.properties.RETRY_TOPIC ?? topic, id: message.id }),
    );
}

/** @returns {Column<Api.Message>[]} */
const columns = () => [
    { title: t("Stored"), class: "nowrap time", cell: (message) => dateTime(message.storeTime) },
    { title: t("Queue"), class: "nowrap", cell: (message) => `${message.broker} / ${message.queueId}` },
    {
        title: t("Offset"),
        class: "number",
        cell: (message) => (message.waiting ? badge("info", t("waiting")) : number(message.offset)),
    },
    { title: t("Tag"), cell: ({ properties }) => (properties.TAGS ? el("span.chip.clip", properties.TAGS) : none()) },
    { title: t("Keys"), cell: ({ properties }) => (properties.KEYS ? el("span.clip", properties.KEYS) : none()) },
    {
        title: t("Body"),
        class: "fill",
        cell: ({ body, bodyEncoding }) =>
            bodyEncoding === "utf-8" ? el("span.mono", body.slice(0, PREVIEW_CHARS)) : el("span.unknown", t("binary")),
    },
    { title: t("Size"), class: "number", cell: (message) => bytes(message.bodyBytes) },
];

/** @typedef {{expanded?: boolean, onExpand?: () => void, actions?: (message: Api.Message) => Children}} RowOptions */

/** @param {RowOptions & {message: Api.Message}} props */
function Row({ message, expanded = false, onExpand, actions }) {
    const [open, setOpen] = useState(expanded);
    /** @param {MouseEvent} event */
    const toggle = (event) => {
        if (event.target instanceof Element && event.target.closest(".action")) return;
        if (!open) onExpand?.();
        setOpen(!open);
    };
    return h(
        Fragment,
        null,
        el(
            "tr.expandable",
            { onClick: toggle },
            el(
                "td.toggle",
                el(
                    "button.icon-button",
                    { type: "button", "aria-expanded": open, "aria-label": t("Details") },
                    icon("chevron"),
                ),
            ),
            cells(columns(), message),
            actions && el("td.nowrap", actions(message)),
        ),
        open && el("tr.expansion", el("td", { colSpan: columns().length + (actions ? 2 : 1) }, details(message))),
    );
}

/** @param {RowOptions & {messages: Api.Message[]}} props */
export function MessageTable({ messages, ...options }) {
    const blank = { title: "", cell: () => null };
    const rows = messages.map((message) =>
        h(Row, { key: `${message.broker} ${message.offsetId}`, message, ...options }),
    );
    return el(
        "div.scroll",
        el("table.messages", tableHead([blank, ...columns(), ...(options.actions ? [blank] : [])]), el("tbody", rows)),
    );
}
