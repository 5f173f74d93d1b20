import { h } from "preact";
import { change, useResource } from "../api.js";
import { el } from "../dom.js";
import { t } from "../i18n.js";
import { LIMIT, MessageTable } from "../messages/table.js";
import { path } from "../router.js";
import { action, formDialog } from "../ui/dialog.js";
import { card } from "../ui/parts.js";
import { emptyState, loaded } from "../ui/states.js";
import { toast } from "../ui/toast.js";
import { dropAction } from "./repairs.js";

/**
 * @param {string} group
 * @param {string} [id] all pending dead letters if it is missing
 */
function resendAction(group, id) {
    const label = id ? t("Resend") : t("Resend all");
    const onSubmit = async () => {
        await change("POST", path`/groups/${group}/dead-letters/resend`, { id });
        toast(t("Resent to {0}", group));
    };
    const effect = id
        ? t("Only group {0} receives this message again. It stays in this list.", group)
        : t("Only group {0} receives all pending dead letters again. They leave this list.", group);
    return action({
        label,
        icon: "send",
        style: "small",
        dialog: (onClose) => formDialog({ title: label, submit: t("Resend"), onSubmit, onClose }, el("p", effect)),
    });
}

/** @param {{group: string}} props */
export function DeadLetters({ group }) {
    /** @type {Resource<Api.Messages>} */
    const resource = useResource(path`/groups/${group}/dead-letters`, { intervalMillis: 10_000 });
    return loaded(resource, ({ messages }) =>
        messages.length === 0
            ? el(
                  "div.card",
                  emptyState(
                      "ok",
                      t("No pending dead letters"),
                      t("A message becomes a dead letter when the group has used up its retries."),
                  ),
              )
            : card(
                  t("Pending dead letters"),
                  resendAction(group),
                  h(MessageTable, {
                      messages,
                      actions: ({ offsetId }) =>
                          el("span.row-actions", resendAction(group, offsetId), dropAction(group, offsetId)),
                  }),
                  messages.length === LIMIT && el("div.card-footer", t("Showing the oldest {0}.", LIMIT)),
              ),
    );
}
