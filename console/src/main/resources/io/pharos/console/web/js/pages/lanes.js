import { change } from "../api.js";
import { el } from "../dom.js";
import { number } from "../format.js";
import { t } from "../i18n.js";
import { localized } from "../phrases.js";
import { path } from "../router.js";
import { action, formDialog } from "../ui/dialog.js";
import { badge, card } from "../ui/parts.js";
import { table } from "../ui/table.js";

/**
 * @param {Api.Lane} lane
 * @param {boolean} paused
 */
function status({ state, problems }, paused) {
    const badges = {
        base: badge("plain", t("Base group")),
        open: paused ? badge("warn", t("Paused")) : badge("ok", t("Taking messages")),
        closing: badge("warn", t("Handing back")),
        idle: badge("plain", t("Idle")),
        closed: badge("plain", t("Closed")),
    };
    return [badges[state], ...problems.map(({ problem, remedy }) => el("p.muted", localized(`${problem}; ${remedy}`)))];
}

/** @param {Api.Lane} lane */
function toggle({ group, state }) {
    const opens = state === "closed";
    const label = opens ? t("Open lane") : t("Close lane");
    const effect = opens
        ? t("The lane takes messages again while it has a consumer.")
        : t("The base group takes over, also the messages that the lane has not finished.");
    const onSubmit = () => change("POST", opens ? path`/groups/${group}/open` : path`/groups/${group}/close`);
    /** @param {() => void} onClose */
    const dialog = (onClose) => formDialog({ title: label, submit: label, onSubmit, onClose }, el("p", effect));
    // The key closes an open dialog when its row changes.
    return el("span.row-actions", { key: `${group} ${label}` }, action({ label, style: "small", dialog }));
}

/** @param {Api.Lane} lane */
const failureCell = ({ failures, delivered }) => [
    number(failures),
    delivered > 0 && el("p.muted", { title: t("Failure rate") }, `${((100 * failures) / delivered).toFixed(2)}%`),
];

/**
 * A base group and its lanes, side by side.
 * @param {Api.Lane[]} lanes
 * @param {string[]} paused the names of those that are
 */
export function laneTable(lanes, paused) {
    const rows = table(lanes, [
        { title: t("Group"), cell: ({ group }) => el("a.name", { href: path`/groups/${group}` }, group) },
        { title: t("Takes"), cell: ({ rule }) => (rule ? el("span.mono", rule) : t("The rest")) },
        { title: t("Lag"), class: "number", cell: ({ lag }) => number(lag) },
        { title: t("Per second"), class: "number", cell: ({ rate }) => number(Math.round(rate * 10) / 10) },
        { title: t("Delivered"), class: "number", cell: ({ delivered }) => number(delivered) },
        { title: t("Failures"), class: "number", cell: failureCell },
        { title: t("Dead letters"), class: "number", cell: ({ deadLetters }) => number(deadLetters) },
        { title: t("Status"), class: "status", cell: (lane) => status(lane, paused.includes(lane.group)) },
        { title: "", class: "nowrap", cell: (lane) => lane.state !== "base" && toggle(lane) },
    ]);
    return card(
        t("Lanes"),
        null,
        rows,
        el("div.card-footer", t("Counted since each lane was created; for the base group, since its first lane.")),
    );
}
