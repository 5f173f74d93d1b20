import { h } from "preact";
import { change, useResource } from "../api.js";
import { el } from "../dom.js";
import { count, duration, known, none, number } from "../format.js";
import { t } from "../i18n.js";
import { localized } from "../phrases.js";
import { path } from "../router.js";
import { action, deleteAction, formDialog } from "../ui/dialog.js";
import { ageChart, consumed, delivered, failureChart, History, lagChart, rateChart } from "../ui/history.js";
import { badge, card, meter, page, stats, tabs } from "../ui/parts.js";
import { banner, emptyState, loaded } from "../ui/states.js";
import { pagedTable, table } from "../ui/table.js";
import { DeadLetters, lettersBanner } from "./dead-letters.js";
import { EditGroup } from "./group-dialogs.js";
import { failingMessages, retryPolicy } from "./group-failures.js";
import { blockedKeys } from "./group-keys.js";
import { groupStatus, memberCount } from "./groups.js";
import { laneTable } from "./lanes.js";
import { forgetAction, skipAction } from "./repairs.js";
import { ResetOffsets } from "./reset.js";

/** @param {string} topic */
const topicLink = (topic) => el("a.name", { href: path`/topics/${topic}` }, topic);

/**
 * @param {Api.Queue} queue
 * @param {Api.Group} group
 */
function queueStatus({ stuck, lag }, { members, paused }) {
    if (stuck) return badge("bad", t("Stuck"));
    if (lag === 0) return badge("ok", t("Caught up"));
    if (paused) return badge("warn", t("Paused"));
    return members.length > 0 ? badge("info", t("Behind")) : badge("warn", t("No consumer online"));
}

/**
 * @param {string} group
 * @param {Api.Queue} queue
 */
function queueActions(group, queue) {
    /** @param {() => void} onClose */
    const dialog = (onClose) => h(ResetOffsets, { group, topics: [queue.topic], queue, onClose });
    // Rows change their places while a dialog is open, which must not then concern another queue.
    const key = `${queue.topic} ${queue.broker} ${queue.queueId}`;
    return el(
        "span.row-actions",
        { key },
        action({ label: t("Move"), style: "small", dialog }),
        queue.lag > 0 && skipAction(group, queue),
    );
}

/** @param {Api.Group} group */
function queues(group) {
    if (group.broadcasting) {
        return el(
            "div.card",
            emptyState(
                "groups",
                t("Broadcasting"),
                t("Each member keeps its own offsets, so the brokers do not know the lag."),
            ),
        );
    }
    if (group.queues.length === 0) {
        return el(
            "div.card",
            emptyState("topics", t("No queues"), t("The group has no subscription and no committed offset.")),
        );
    }
    const largest = group.queues.reduce((max, { lag }) => Math.max(max, lag), 1);
    const isRetry = (/** @type {Api.Queue} */ queue) => Number(queue.topic.startsWith("%RETRY%"));
    const rows = group.queues.toSorted((a, b) => Number(!a.stuck) - Number(!b.stuck) || isRetry(a) - isRetry(b));
    return el(
        "div.card",
        pagedTable(rows, [
            { title: t("Topic"), value: (queue) => queue.topic, cell: (queue) => topicLink(queue.topic) },
            { title: t("Broker"), class: "nowrap wide", value: (queue) => queue.broker, cell: (queue) => queue.broker },
            {
                title: t("Queue"),
                class: "number",
                descending: false,
                value: (queue) => queue.queueId,
                cell: (queue) => queue.queueId,
            },
            {
                title: t("Offset"),
                class: "number wide",
                value: (queue) => queue.offset ?? -1,
                cell: ({ offset }) => (offset === null ? none() : number(offset)),
            },
            {
                title: t("Max offset"),
                class: "number wide",
                value: (queue) => queue.maxOffset,
                cell: (queue) => number(queue.maxOffset),
            },
            { title: t("Lag"), class: "number", value: (queue) => queue.lag, cell: (queue) => number(queue.lag) },
            { title: "", class: "bar short wide", cell: (queue) => meter(queue.lag / largest, "warn") },
            {
                title: t("Age"),
                class: "number wide",
                value: (queue) => queue.ageMillis ?? -1,
                cell: (queue) => (queue.lag > 0 ? known(queue.ageMillis, duration) : none()),
            },
            {
                title: t("Status"),
                cell: (queue) => queueStatus(queue, group),
                note: ({ stuck }) => stuck && localized(stuck),
            },
            { title: "", class: "nowrap", cell: (queue) => queueActions(group.name, queue) },
        ]),
    );
}

/** @param {Api.Group} group */
function members(group) {
    if (group.members.length === 0) {
        return el(
            "div.card",
            emptyState(
                "groups",
                t("No consumer online"),
                t("Start a consumer of this group. It resumes at the committed offsets."),
            ),
        );
    }
    const clients = pagedTable(group.members, [
        {
            title: t("Client ID"),
            value: (member) => member.clientId ?? "",
            cell: (member) => known(member.clientId, (id) => el("span.mono", id)),
        },
        {
            title: t("Address"),
            class: "wide",
            value: (member) => member.address ?? "",
            cell: (member) => known(member.address, (address) => el("span.mono", address)),
        },
        {
            title: t("Language"),
            class: "wide",
            cell: (member) => known(member.language, (name) => badge("plain", name)),
        },
        {
            title: t("Held messages"),
            class: "number",
            value: (member) => member.held ?? -1,
            cell: ({ held }) => (held === null ? none() : number(held)),
        },
    ]);
    const subscriptions = table(Object.entries(group.subscriptions), [
        { title: t("Topic"), cell: ([topic]) => topicLink(topic) },
        { title: t("Filter"), cell: ([, filter]) => el("span.mono", filter) },
    ]);
    return el("div.stack", card(t("Members"), null, clients), card(t("Subscriptions"), null, subscriptions));
}

/**
 * @param {Api.Group} group
 * @param {boolean} complete
 */
function summary(group, complete) {
    const ages = group.queues.filter(({ lag }) => lag > 0).map(({ ageMillis }) => ageMillis);
    const oldest = complete && !ages.includes(null) ? ages.reduce((max, age) => Math.max(max ?? 0, age ?? 0), 0) : null;
    // Only members tell the brokers their mode.
    const mode = group.broadcasting || group.broadcastInstances !== null ? t("Broadcasting") : t("Clustering");
    return stats([
        [t("Lag"), count(group.lag), t("messages")],
        [t("Oldest unconsumed message"), group.lag === 0 || group.broadcasting ? none() : known(oldest, duration)],
        [t("Dead letters"), count(group.deadLetters?.pending)],
        [t("Members"), memberCount(group.members.length, complete)],
        [t("Mode"), group.members.length > 0 ? mode : none()],
    ]);
}

/** @param {Api.Risk} risk */
function describeRisk({ topic, messages, forSpace, leftMillis }) {
    const unread = number(messages);
    if (forSpace) return t("{0}: the oldest of {1} will be deleted as the disk fills.", topic, unread);
    if (leftMillis <= 0) return t("{0}: the oldest of {1} can be deleted at any moment.", topic, unread);
    return t("{0}: the oldest of {1} expires in {2}.", topic, unread, duration(leftMillis));
}

/** @param {Api.Group} group */
const riskBanner = ({ atRisk }) =>
    atRisk.length > 0 &&
    banner(
        "bad",
        t("Unread messages will soon be deleted"),
        ...atRisk.slice(0, 10).map(describeRisk),
        el("a", { href: "/" }, t("The overview has the remedy.")),
    );

/** @param {Api.Group} group */
function charts({ name, broadcasting, retryPolicy: { overrides } }) {
    const knowsRetries = !overrides.some(({ retriesUnseen }) => retriesUnseen);
    const progress = broadcasting
        ? [rateChart(delivered())]
        : [rateChart(consumed(), delivered()), lagChart(), ageChart()];
    return h(History, {
        path: path`/groups/${name}/history`,
        specs: [...progress, failureChart(knowsRetries)],
        note: !knowsRetries && t("A member retries inside its client, and does not report its retries."),
    });
}

/** @type {Record<string, (group: Api.Group) => Children>} */
const VIEWS = {
    charts,
    members,
    "dead-letters": ({ name, deadLetters }) => h(DeadLetters, { group: name, letters: deadLetters }),
};

/** @param {Api.Group} group */
function pauseAction({ name, paused }) {
    const label = paused ? t("Resume") : t("Pause");
    const effect = paused
        ? t("The consumers receive messages again.")
        : t("The consumers keep running, and receive no further messages. Retention does not wait for them.");
    const onSubmit = () => change("POST", paused ? path`/groups/${name}/resume` : path`/groups/${name}/pause`);
    // The key closes an open dialog when somebody else has made the change.
    return el(
        "span",
        { key: label },
        action({
            label,
            dialog: (onClose) => formDialog({ title: label, submit: label, onSubmit, onClose }, el("p", effect)),
        }),
    );
}

/** @param {{name: string, tab?: string}} props */
export function Group({ name, tab }) {
    const base = path`/groups/${name}`;
    /** @type {Resource<Api.Report<{group: Api.Group}>>} */
    const resource = useResource(base);
    const complete = resource.data?.failures.length === 0;
    const current = resource.data?.group;
    const topics = [...new Set(current?.queues.map(({ topic }) => topic))];
    const unread = [...(current?.leftTopics.map(({ topic }) => topic) ?? []), ...topics].filter(
        (topic) => !topic.startsWith("%RETRY%") && !Object.hasOwn(current?.subscriptions ?? {}, topic),
    );
    const actions = current && [
        deleteAction({
            name,
            warning: t("This deletes the group with its offsets, retries, dead letters, quota and rights."),
            path: base,
            list: "/groups",
        }),
        action({ label: t("Edit"), icon: "edit", dialog: (onClose) => h(EditGroup, { group: current, onClose }) }),
        pauseAction(current),
        unread.length > 0 && forgetAction(name, [...new Set(unread)]),
        topics.length > 0 &&
            action({
                label: t("Reset offsets"),
                icon: "undo",
                style: "primary",
                dialog: (onClose) => h(ResetOffsets, { group: name, topics, onClose }),
            }),
    ];
    /** @param {{group: Api.Group}} data */
    const content = ({ group }) => {
        // A stuck queue is explained in its row.
        const findings = group.findings.filter(
            (text) => !group.queues.some(({ stuck }) => stuck && text.endsWith(stuck)),
        );
        const view = tab && Object.hasOwn(VIEWS, tab) ? VIEWS[tab] : null;
        return [
            riskBanner(group),
            lettersBanner(group),
            findings.length > 0 && banner("warn", t("Needs attention"), ...findings.slice(0, 10).map(localized)),
            summary(group, complete),
            group.lanes.length > 0 && laneTable(group.lanes, group.pausedLanes),
            tabs([
                [base, t("Queues"), !view],
                [`${base}/charts`, t("Charts"), tab === "charts"],
                [`${base}/members`, t("Members"), tab === "members"],
                [`${base}/dead-letters`, t("Dead letters"), tab === "dead-letters"],
            ]),
            view
                ? view(group)
                : el("div.stack", failingMessages(group), blockedKeys(group), queues(group), retryPolicy(group)),
        ];
    };
    const badges = current && [
        groupStatus({ ...current, members: current.members.length, findings: current.findings.length }, complete),
        current.ordered && badge("info", t("Ordered group")),
        ...Object.entries(current.attributes)
            .filter(([key]) => key !== "consume.paused" && key !== "retry.backoff")
            .map(([key, value]) => badge("plain", `${key}=${value}`)),
    ];
    return page({ title: name, parent: [t("Consumer groups"), "/groups"], badges, actions }, loaded(resource, content));
}
