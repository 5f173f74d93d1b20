import { change, useResource } from "../api.js";
import { el } from "../dom.js";
import { dateTime, none } from "../format.js";
import { t } from "../i18n.js";
import { path, query, updateQuery, withQuery } from "../router.js";
import { action, formDialog } from "../ui/dialog.js";
import { card, searchBox } from "../ui/parts.js";
import { emptyState, loaded } from "../ui/states.js";
import { table } from "../ui/table.js";
import { toast } from "../ui/toast.js";

/**
 * The key keeps an open dialog from passing to another timer when the rows change.
 * @param {string} topic
 * @param {string} name
 */
function cancelAction(topic, name) {
    const onSubmit = async () => {
        const { outcomes } = await change("DELETE", path`/topics/${topic}/timers`, { name });
        toast(outcomes[0]?.detail === "cancelled" ? t("Cancelled {0}", name) : t("{0} was no longer pending", name));
    };
    const label = t("Cancel timer");
    return el(
        "span",
        { key: name },
        action({
            label,
            style: "small",
            dialog: (onClose) =>
                formDialog(
                    { title: label, submit: label, danger: true, onSubmit, onClose },
                    el("p", t("The message of the timer {0} will never be delivered.", name)),
                ),
        }),
    );
}

/** @param {{topic: string}} props */
export function Timers({ topic }) {
    const fields = { name: query("name"), cursor: query("cursor") };
    /** @type {Resource<Api.Timers>} */
    const resource = useResource(withQuery(path`/topics/${topic}/timers`, fields), {
        intervalMillis: 0,
        keepPrevious: true,
    });
    /** @type {(label: string, cursor: string | null, disabled: boolean) => Children} */
    const step = (label, cursor, disabled) =>
        el("button.button.small", { type: "button", disabled, onClick: () => updateQuery({ cursor }) }, label);
    /** @param {Api.Timers} data */
    const content = ({ page: { timers, nextCursor } }) =>
        card(
            t("Pending timed messages"),
            (fields.cursor || nextCursor) &&
                el("span.row", step(t("First page"), null, !fields.cursor), step(t("Next"), nextCursor, !nextCursor)),
            timers.length === 0
                ? emptyState("search", t("No pending timed messages"))
                : table(timers, [
                      { title: t("Due"), cell: (row) => dateTime(row.dueTime) },
                      { title: t("Name"), cell: (row) => row.name ?? none() },
                      { title: t("Message ID"), class: "wide", cell: (row) => el("code", row.messageId) },
                      { title: t("Broker"), cell: (row) => row.broker },
                      { title: "", class: "number", cell: (row) => row.name && cancelAction(topic, row.name) },
                  ]),
        );
    return el(
        "div.stack",
        el(
            "div.row.toolbar",
            searchBox(fields.name, t("Whole name of a timer"), (name) => updateQuery({ name, cursor: null })),
        ),
        loaded(resource, content),
    );
}
