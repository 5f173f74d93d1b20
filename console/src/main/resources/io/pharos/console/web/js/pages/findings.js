import { useResource } from "../api.js";
import { el } from "../dom.js";
import { t } from "../i18n.js";
import { localized } from "../phrases.js";
import { path } from "../router.js";
import { icon } from "../ui/icons.js";
import { badge, card } from "../ui/parts.js";
import { emptyState, errorState, loading } from "../ui/states.js";

const MAX_FINDINGS = 100;
const URGENT_CHECKS = [
    "group_down",
    "no_master",
    "unreachable",
    "duplicate_broker",
    "store_replaced",
    "unread_at_risk",
];

/** @returns {Record<string, string>} */
const checkNames = () => ({
    unreachable: t("Unreachable"),
    advertised_address: t("Advertised address"),
    name_servers_disagree: t("Name servers disagree"),
    stop_write: t("Writes stopped"),
    disk: t("Disk"),
    storage: t("Storage"),
    duplicate_client_id: t("Duplicate client ID"),
    mixed_subscriptions: t("Mixed subscriptions"),
    stuck_queue: t("Stuck queue"),
    no_progress: t("No progress"),
    no_master: t("No master"),
    group_down: t("Broker group down"),
    replication: t("Replication"),
    sync_state_set: t("Sync state set"),
    controller: t("Controller"),
    mirror: t("Second region"),
    access: t("Access control"),
    quotas_differ: t("Quotas differ"),
    drift: t("Broker groups differ"),
    duplicate_broker: t("Duplicate broker name"),
    store_replaced: t("Store replaced"),
    paused_group: t("Paused"),
    lane: t("Lanes"),
    key_order: t("Order of keys"),
    left_topic: t("Abandoned topic"),
    pop_mode: t("Keys and broadcasts"),
    unordered_group: t("Not in order"),
    limit: t("Near a limit"),
    unread_at_risk: t("Loss ahead"),
    dead_letters: t("Dead letters"),
    old_release: t("Unsupported release"),
    not_checked: t("Not checked"),
});

/** @param {Api.Finding} finding */
function findingItem({ check, subject, problem, remedy, group, topic }) {
    const href = group ? path`/groups/${group}` : topic && path`/topics/${topic}`;
    const name = href ? el("a.name", { href }, subject) : el("span.name", localized(subject));
    return el(
        "li.finding",
        { class: URGENT_CHECKS.includes(check) && "bad" },
        icon("warning"),
        el(
            "div.grow",
            el("div", el("strong", checkNames()[check] ?? check), " · ", name),
            el("p", localized(problem)),
            el("p.muted", t("Remedy: {0}", localized(remedy))),
        ),
    );
}

/** @param {{checked: string}} props */
export function Findings({ checked }) {
    /** @type {Resource<{findings: Api.Finding[]}>} */
    const { data, error } = useResource("/doctor", { intervalMillis: 10_000 });
    if (error || !data) return card(t("Health checks"), null, error ? errorState(error) : loading());
    const findings = [
        ...data.findings.filter(({ check }) => URGENT_CHECKS.includes(check)),
        ...data.findings.filter(({ check }) => !URGENT_CHECKS.includes(check)),
    ];
    return card(
        t("Health checks"),
        findings.length > 0 && badge("warn", findings.length),
        findings.length > 0
            ? el("ul.findings", { tabIndex: 0 }, findings.slice(0, MAX_FINDINGS).map(findingItem))
            : emptyState("ok", t("No problems found"), checked),
    );
}
