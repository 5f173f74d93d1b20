import { Fragment, h } from "preact";
import { useState } from "preact/hooks";
import { el } from "../dom.js";
import { bytes, dateTime, none, number } from "../format.js";
import { t } from "../i18n.js";
import { icon } from "../ui/icons.js";
import { badge } from "../ui/parts.js";
import { cells, tableHead } from "../ui/table.js";
import { Body } from "./body.js";
import { messageUrl } from "./links.js";
import { Timeline } from "./timeline.js";

/** The API's default number of messages in a response. */
export const LIMIT = 50;

const PREVIEW_CHARS = 200;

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
                [t("Retries before this copy"), number(message.reconsumeTimes)],
            ]),
            el("h3", t("Properties")),
            facts(Object.entries(message.properties)),
        ),
        // A retry or dead letter is a step in the timeline of its original.
        h(Timeline, { topic: message.properties.RETRY_TOPIC ?? topic, id: message.id }),
    );
}

/** @param {string | undefined} text */
const clipped = (text) => (text ? el("span.clip", { title: text }, text) : none());

/** @returns {Record<"stored" | "queue" | "offset" | "tag" | "keys" | "body" | "size", Column<Api.Message>>} */
export const messageColumns = () => ({
    stored: { title: t("Stored"), class: "stored time", cell: (message) => dateTime(message.storeTime) },
    queue: { title: t("Queue"), class: "nowrap wide", cell: (message) => `${message.broker} / ${message.queueId}` },
    offset: {
        title: t("Offset"),
        class: "number wide",
        cell: (message) => (message.waiting ? badge("info", t("waiting")) : number(message.offset)),
    },
    tag: {
        title: t("Tag"),
        cell: ({ properties }) => (properties.TAGS ? el("span.chip.clip", properties.TAGS) : none()),
    },
    keys: { title: t("Keys"), cell: ({ properties }) => clipped(properties.KEYS ?? properties.__SHARDINGKEY) },
    body: {
        title: t("Body"),
        class: "fill wide",
        cell: ({ body, bodyEncoding }) =>
            bodyEncoding === "utf-8" ? el("span.mono", body.slice(0, PREVIEW_CHARS)) : el("span.unknown", t("binary")),
    },
    size: { title: t("Size"), class: "number wide", cell: (message) => bytes(message.bodyBytes) },
});

/** @typedef {{expanded?: boolean, onExpand?: () => void, actions?: (message: Api.Message) => Children}} RowOptions */

/** @param {RowOptions & {message: Api.Message, columns: Column<Api.Message>[]}} props */
function Row({ message, columns, expanded = false, onExpand, actions }) {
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
            cells(columns, message),
            actions && el("td.nowrap", actions(message)),
        ),
        open && el("tr.expansion", el("td", { colSpan: columns.length + (actions ? 2 : 1) }, details(message))),
    );
}

/** @param {RowOptions & {messages: Api.Message[], columns?: Column<Api.Message>[]}} props */
export function MessageTable({ messages, columns = Object.values(messageColumns()), ...options }) {
    const blank = { title: "", cell: () => null };
    const rows = messages.map((message) =>
        h(Row, { key: `${message.broker} ${message.offsetId}`, message, columns, ...options }),
    );
    return el(
        "div.scroll",
        el("table.messages", tableHead([blank, ...columns, ...(options.actions ? [blank] : [])]), el("tbody", rows)),
    );
}
