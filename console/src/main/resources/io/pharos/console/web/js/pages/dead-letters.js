import { h } from "preact";
import { useState } from "preact/hooks";
import { asError, change, request, useResource } from "../api.js";
import { el } from "../dom.js";
import { dateTime, duration, none, number, sum, toInstant } from "../format.js";
import { t } from "../i18n.js";
import { LIMIT, MessageTable, messageColumns } from "../messages/table.js";
import { path, withQuery } from "../router.js";
import { action, formDialog } from "../ui/dialog.js";
import { field, valuesOf } from "../ui/form.js";
import { badge, card } from "../ui/parts.js";
import { banner, emptyState, loaded } from "../ui/states.js";
import { toast } from "../ui/toast.js";
import { dropAction, Repair } from "./repairs.js";

/** @typedef {Record<string, string>} Filter */

const CAUSE = "PHAROS_FAILURE_CAUSE";

/** @param {Api.Group} group */
export function lettersBanner({ name, deadLetters }) {
    if (!deadLetters?.growing || !deadLetters.oldest || !deadLetters.newest) return null;
    const { pending, oldest, newest } = deadLetters;
    return banner("bad", t("The last dead letter was made {0} ago", duration(Date.now() - Date.parse(newest))), [
        t("Pending: {0}. The oldest is from {1}.", number(pending), dateTime(oldest).slice(0, 19)),
        " ",
        el("a", { href: path`/groups/${name}/dead-letters` }, t("Show their causes")),
    ]);
}

/** @returns {Column<Api.Message>[]} */
function letterColumns() {
    const { stored, tag, keys, body } = messageColumns();
    return [
        stored,
        { title: t("Topic"), class: "nowrap wide", cell: ({ properties }) => properties.RETRY_TOPIC ?? none() },
        { ...tag, class: "wide" },
        { ...keys, class: "wide" },
        {
            title: t("Cause"),
            class: "fill cause",
            cell: (letter) => [
                letter.properties[CAUSE] ? el("p", letter.properties[CAUSE]) : el("p.unknown", t("not recorded")),
                body.cell(letter),
            ],
        },
    ];
}

const rateField = () => field({ name: "rate", label: t("Letters per second"), hint: t("Empty for no limit.") });

/**
 * @param {string} group
 * @param {string} id
 */
function resendAction(group, id) {
    const label = t("Resend");
    const onSubmit = async () => {
        await change("POST", path`/groups/${group}/dead-letters/resend`, { id });
        toast(t("Resent to {0}", group));
    };
    const effect = t("Only group {0} receives this message again.", group);
    return action({
        label,
        icon: "send",
        style: "small",
        dialog: (onClose) => formDialog({ title: label, submit: t("Resend"), onSubmit, onClose }, el("p", effect)),
    });
}

/**
 * @param {string} group
 * @param {Filter} fields
 */
function selectionActions(group, fields) {
    const isAll = Object.keys(fields).length === 0;
    const label = isAll ? t("Resend all") : t("Resend selected");
    /** @param {() => void} onClose */
    const resend = (onClose) =>
        h(
            Repair,
            {
                title: label,
                target: path`/groups/${group}/dead-letters/resend`,
                fields,
                summary: (count) => t("Dead letters that the group receives again: {0}.", count),
                confirm: (_, { rate }) => ({ rate }),
                done: t("Resent to {0}", group),
                onClose,
            },
            rateField(),
        );
    /** @param {() => void} onClose */
    const drop = (onClose) =>
        h(Repair, {
            title: t("Drop selected"),
            target: path`/groups/${group}/dead-letters/drop`,
            fields,
            summary: (count) => t("Dead letters that can no longer be resent: {0}. The first is shown below.", count),
            confirm: (effects) => ({ count: sum(effects.map(({ messages }) => messages)) }),
            done: t("Dropped the dead letters"),
            onClose,
        });
    return [
        action({ label, icon: "send", style: "small", dialog: resend }),
        !isAll && action({ label: t("Drop selected"), style: "small", dialog: drop }),
    ];
}

/**
 * Saves the letters as `pharos dlq export` prints them.
 * @param {string} group
 * @param {Filter} filter
 */
async function download(group, filter) {
    /** @type {Api.Messages} */
    const { messages, failures } = await request("GET", withQuery(path`/groups/${group}/dead-letters/export`, filter));
    const link = document.createElement("a");
    link.href = URL.createObjectURL(new Blob(messages.map((message) => `${JSON.stringify(message)}\n`)));
    link.download = `${group}-dead-letters.jsonl`;
    link.click();
    URL.revokeObjectURL(link.href);
    if (failures.length > 0) throw new Error(t("The export may lack letters, because a server did not respond."));
}

/** @param {{group: string, letters: Api.Letters | null}} props */
export function DeadLetters({ group, letters }) {
    const [filter, setFilter] = useState(/** @type {Filter} */ ({}));
    const [error, setError] = useState("");
    /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
    const onSubmit = (event) => {
        event.preventDefault();
        const values = valuesOf(event.currentTarget);
        const typed = { ...values, from: toInstant(values.from), to: toInstant(values.to) };
        setFilter(Object.fromEntries(Object.entries(typed).filter(([, value]) => value)));
    };
    const onExport = () =>
        download(group, filter).then(
            () => setError(""),
            (failure) => setError(asError(failure).message),
        );
    return el(
        "div.stack",
        el(
            "form.inline-form.compact",
            { onSubmit },
            field({ name: "topic", label: t("Topic") }),
            field({ name: "tag", label: t("Tag") }),
            field({ name: "key", label: t("Key") }),
            field({ name: "cause", label: t("Cause") }),
            field({ name: "from", label: t("From"), type: "datetime-local" }),
            field({ name: "to", label: t("To"), type: "datetime-local" }),
            el("button.button", { type: "submit" }, t("Find")),
        ),
        error && banner("bad", error),
        h(Letters, { group, pending: letters?.pending, filter, onExport }),
    );
}

/** @param {{group: string, pending?: number, filter: Filter, onExport: () => void}} props */
function Letters({ group, pending = 0, filter, onExport }) {
    /** @type {Resource<Api.Messages>} */
    const resource = useResource(withQuery(path`/groups/${group}/dead-letters`, filter), { intervalMillis: 10_000 });
    const isAll = Object.keys(filter).length === 0;
    /** @param {number} shown */
    const total = (shown) => {
        if (shown < LIMIT) return number(shown);
        return isAll && pending >= shown ? number(pending) : t("at least {0}", shown);
    };
    return loaded(resource, ({ messages }) =>
        messages.length === 0
            ? el(
                  "div.card",
                  emptyState(
                      "ok",
                      isAll ? t("No pending dead letters") : t("No dead letter matches"),
                      t("A message becomes a dead letter when the group has used up its retries."),
                  ),
              )
            : card(
                  [t("Pending dead letters"), " ", badge("plain", total(messages.length))],
                  el(
                      "span.row-actions",
                      el("button.button.small", { type: "button", onClick: onExport }, t("Export")),
                      selectionActions(group, filter),
                  ),
                  h(MessageTable, {
                      messages,
                      columns: letterColumns(),
                      actions: ({ offsetId }) =>
                          el("span.row-actions", resendAction(group, offsetId), dropAction(group, offsetId)),
                  }),
                  messages.length === LIMIT && el("div.card-footer", t("Showing the oldest {0}.", LIMIT)),
                  messages.some(({ properties }) => !properties[CAUSE]) &&
                      el(
                          "div.card-footer",
                          t("A cause comes from recordFailureCause() in Pharos's client, or from an HTTP consumer."),
                      ),
              ),
    );
}
