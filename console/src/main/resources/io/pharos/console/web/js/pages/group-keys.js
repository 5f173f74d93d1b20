import { el } from "../dom.js";
import { duration, number } from "../format.js";
import { t } from "../i18n.js";
import { messageLink } from "../messages/links.js";
import { card } from "../ui/parts.js";
import { pagedTable } from "../ui/table.js";
import { skipAction } from "./repairs.js";

/** @param {string} text */
const mono = (text) => el("span.mono", text);

/**
 * Rows change their places while a dialog is open, which must not then concern another message.
 *
 * @param {string} group
 * @param {Api.BlockedKey} row
 */
const actions = (group, row) => el("span.row-actions", { key: row.messageId }, skipAction(group, row, row.offset));

/** @param {Api.Group} group */
export const blockedKeys = (group) =>
    group.blockedKeys.length > 0 &&
    card(
        t("Keys that wait longest"),
        null,
        pagedTable(group.blockedKeys, [
            { title: t("Key"), class: "key", value: (row) => row.key, cell: (row) => mono(row.key) },
            { title: t("Topic"), class: "nowrap wide", cell: (row) => [row.topic, el("p.muted", row.broker)] },
            {
                title: t("Waiting messages"),
                class: "number wide",
                value: (row) => row.waiting,
                cell: (row) => number(row.waiting),
            },
            { title: t("Age"), class: "number", value: (row) => row.ageMillis, cell: (row) => duration(row.ageMillis) },
            {
                title: t("Blocked by"),
                cell: (row) => [
                    messageLink(row.topic, row.messageId),
                    el("p.muted.wide", t("Held by"), " ", row.holder ?? t("unknown")),
                ],
            },
            {
                title: t("Delivery attempts"),
                class: "number wide",
                value: (row) => row.attempts,
                cell: (row) => row.attempts,
            },
            { title: "", class: "nowrap", cell: (row) => actions(group.name, row) },
        ]),
    );
