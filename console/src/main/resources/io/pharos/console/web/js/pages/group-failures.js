/** A group's retry policy, and its messages that are being retried. */
import { el } from "../dom.js";
import { dateTime, none, number } from "../format.js";
import { t } from "../i18n.js";
import { messageLink } from "../messages/links.js";
import { card } from "../ui/parts.js";
import { pagedTable } from "../ui/table.js";

const DEFAULT_RETRIES = 16;

/** @param {Api.Group} group */
export const failingMessages = ({ failing }) =>
    failing.length > 0 &&
    card(
        t("Failing messages"),
        null,
        pagedTable(failing, [
            {
                title: t("Cause"),
                class: "fill cause",
                cell: (row) => [
                    row.cause ? el("p", row.cause) : el("p.unknown", t("not recorded")),
                    el("p.muted", messageLink(row.topic, row.messageId), " ", row.key),
                ],
            },
            { title: t("Failed attempt"), class: "number", value: (row) => row.attempt, cell: (row) => row.attempt },
            { title: t("Failed at"), class: "time wide", cell: (row) => dateTime(row.failed) },
            { title: t("Next attempt"), class: "time wide", cell: (row) => dateTime(row.next) },
            {
                title: t("Waiting messages"),
                class: "number wide",
                value: (row) => row.waiting,
                cell: (row) => (row.waiting > 0 ? number(row.waiting) : none()),
            },
        ]),
    );

/** @param {Api.RetryPolicy} policy */
function exceptionsTo({ maxRetries, limitsApacheClients }) {
    if (maxRetries === DEFAULT_RETRIES) return t("With the default, ordered consumers that pull have no limit.");
    return limitsApacheClients ? "" : t("Set it again to apply it to Apache RocketMQ's consumers that pull.");
}

/** @param {Api.RetryOverride} member */
function describe({ maxRetries, delays, retriesUnseen }) {
    if (retriesUnseen) return t("It is an orderly consumer that cannot follow the policy.");
    const limit = maxRetries === null ? "" : t("Its own limit is {0}.", maxRetries);
    return `${limit} ${delays === null ? "" : t("Its own delay is {0}.", delays)}`;
}

/** @param {Api.Group} group */
export const retryPolicy = ({ retryPolicy: policy }) =>
    card(
        t("Retry policy"),
        null,
        el(
            "div.card-text.retry-policy",
            el("p", `${t("Retry limit")}: ${policy.maxRetries}. ${exceptionsTo(policy)}`),
            el("p", `${t("Backoff")}: ${policy.backoff ?? t("each consumer's default")}`),
            policy.overrides.map((member) => el("p", el("span.mono", member.clientId), ": ", describe(member))),
        ),
    );
