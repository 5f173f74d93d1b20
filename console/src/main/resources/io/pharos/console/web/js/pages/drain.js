import { h } from "preact";
import { change, useResource } from "../api.js";
import { el } from "../dom.js";
import { duration, known, none, number } from "../format.js";
import { t } from "../i18n.js";
import { localized } from "../phrases.js";
import { path } from "../router.js";
import { action, formDialog } from "../ui/dialog.js";
import { field } from "../ui/form.js";
import { icon } from "../ui/icons.js";
import { badge, card } from "../ui/parts.js";
import { banner, emptyState, errorState, loaded, loading } from "../ui/states.js";
import { pagedTable } from "../ui/table.js";
import { toast } from "../ui/toast.js";

/** @returns {Record<string, string>} */
const kindNames = () => ({
    unchecked: t("Not checked"),
    writable: t("Writable"),
    settling: t("Settling"),
    late_producer: t("Late producer"),
    lag: t("Lag"),
    unconsumed: t("Unconsumed"),
    delayed: t("Delayed messages"),
    timer: t("Timer messages"),
    transaction: t("Transactions"),
    pop: t("Popped messages"),
    grpc_client: t("gRPC clients"),
});

/** @param {{broker: string, onClose: () => void}} props */
function StartDrain({ broker, onClose }) {
    const target = path`/brokers/${broker}/drain`;
    /** @type {Resource<Api.DrainPlan>} */
    const { data: plan, error } = useResource(`${target}/plan`, { intervalMillis: 0 });
    const onSubmit = (/** @type {FormValues} */ values) => change("POST", target, values);
    const optional = t("Optional. Separated by commas.");
    return formDialog(
        {
            title: t("Drain {0}", broker),
            submit: t("Stop writes and drain"),
            danger: true,
            disabled: !plan,
            onSubmit,
            onClose,
        },
        error && banner("bad", error.message),
        plan?.problems.map((problem) =>
            banner("bad", t("This drain is refused unless you force it"), localized(problem)),
        ),
        plan?.warnings.map((warning) => banner("warn", localized(warning))),
        plan?.problems.length === 0 && banner("ok", t("Every writable topic has another writable broker.")),
        field({
            name: "deadlineMinutes",
            label: t("Deadline in minutes"),
            initial: 30,
            hint: t("Writes stay stopped after the deadline."),
        }),
        el(
            "div.columns",
            field({ name: "ignoreGroups", label: t("Do not wait for groups"), hint: optional }),
            field({ name: "ignoreTopics", label: t("Do not wait for topics"), hint: optional }),
            field({ name: "ignoreEndpoints", label: t("Do not wait for gRPC endpoints"), hint: optional }),
        ),
        field({
            name: "handover",
            type: "checkbox",
            label: t("Move delayed messages to other brokers"),
            hint: t("They are never early, but may be late."),
        }),
        !!plan?.problems.length && field({ name: "force", type: "checkbox", label: t("Force the drain") }),
    );
}

/** @param {string} broker */
function undoAction(broker) {
    const onSubmit = async () => {
        await change("DELETE", path`/brokers/${broker}/drain`);
        toast(t("{0} accepts writes", broker));
    };
    return action({
        label: t("Undo drain"),
        icon: "undo",
        dialog: (onClose) =>
            formDialog(
                { title: t("Undo drain"), submit: t("Resume writes"), onSubmit, onClose },
                el(
                    "p",
                    t("Producers will write to {0} again. Interrupt a drain that runs in a terminal first.", broker),
                ),
            ),
    });
}

/** @param {Api.DrainStatus} status */
function steps({ blockers, safeToStop }) {
    const kinds = blockers.map(({ kind }) => kind);
    const without = (/** @type {string[]} */ ...open) =>
        !kinds.some((kind) => kind === "unchecked" || open.includes(kind));
    /** @type {[string, boolean][]} */
    const all = [
        [t("Writes stopped"), without("writable", "late_producer")],
        [t("Consumers caught up"), without("lag", "unconsumed")],
        [t("Pending messages delivered"), without("delayed", "timer", "transaction", "pop")],
        [t("Final check"), safeToStop],
    ];
    return el(
        "ol.steps",
        all.map(([label, done], index) =>
            el("li", { class: done && "done" }, done ? icon("ok") : el("span.step-number", index + 1), label),
        ),
    );
}

/** @param {Api.DrainStatus} status */
const progress = (status) => [
    steps(status),
    status.blockers.length > 0 &&
        pagedTable(status.blockers, [
            {
                title: t("Waiting for"),
                cell: ({ kind }) => badge(kind === "unchecked" ? "bad" : "warn", kindNames()[kind] ?? kind),
            },
            {
                title: t("Details"),
                cell: (blocker) => [
                    el("span.name", localized(blocker.subject)),
                    el("p.muted", localized(blocker.detail)),
                ],
            },
            { title: t("Remaining"), class: "number", cell: ({ count }) => (count > 0 ? number(count) : none()) },
            {
                title: t("Time left"),
                class: "number",
                cell: ({ secondsLeft }) => known(secondsLeft, (seconds) => duration(seconds * 1000)),
            },
        ]),
    status.handedOver > 0 && el("div.card-footer", t("Delayed messages moved: {0}", number(status.handedOver))),
];

/** @param {{broker: string}} props */
export function Drain({ broker }) {
    /** @type {Resource<Api.Drain>} */
    const resource = useResource(path`/brokers/${broker}/drain`, { intervalMillis: 1000 });
    // An old verdict must never be shown.
    if (resource.error) return el("div.card", errorState(resource.error));
    /** @param {string} label */
    const start = (label) =>
        action({ label, icon: "drain", style: "primary", dialog: (onClose) => h(StartDrain, { broker, onClose }) });
    return loaded(resource, ({ running, status, problem }) => {
        const ended = problem && !status?.safeToStop && banner("bad", t("The last drain did not finish"), problem);
        if (!running && !status) {
            const hint = t(
                "A drain stops writes, waits until every message is consumed, and tells you when the broker is safe to stop.",
            );
            return [
                ended,
                el("div.card", emptyState("drain", t("{0} accepts writes", broker), hint, start(t("Start drain")))),
            ];
        }
        return [
            ended,
            status?.safeToStop
                ? banner("ok", t("{0} is safe to stop", broker))
                : banner(
                      "warn",
                      t("Do not stop {0} yet", broker),
                      !running && t("Writes are stopped, but this console is only watching."),
                  ),
            status?.warnings.map((warning) => banner("info", localized(warning))),
            card(
                el("span.row", running && el("span.dot.warn.pulse"), running ? t("Draining") : t("Drain")),
                [undoAction(broker), !status?.safeToStop && start(running ? t("Change options") : t("Continue drain"))],
                status ? progress(status) : loading(),
            ),
        ];
    });
}
