import { el } from "../dom.js";
import { duration, known, number } from "../format.js";
import { t } from "../i18n.js";
import { card } from "../ui/parts.js";
import { table } from "../ui/table.js";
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
        table(group.blockedKeys, [
            { title: t("Key"), cell: (row) => mono(row.key) },
            { title: t("Topic"), cell: (row) => row.topic },
            { title: t("Broker"), class: "nowrap", cell: (row) => row.broker },
            { title: t("Waiting messages"), class: "number", cell: (row) => number(row.waiting) },
            { title: t("Age"), class: "number", cell: (row) => duration(row.ageMillis) },
            { title: t("Message ID"), cell: (row) => mono(row.messageId) },
            { title: t("Delivery attempts"), class: "number", cell: (row) => row.attempts },
            { title: t("Held by"), cell: (row) => known(row.holder, mono) },
            { title: "", class: "nowrap", cell: (row) => actions(group.name, row) },
        ]),
    );
