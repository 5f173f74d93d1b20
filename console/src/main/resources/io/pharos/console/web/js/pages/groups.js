import { h } from "preact";
import { el } from "../dom.js";
import { count, duration, known, none, number } from "../format.js";
import { t } from "../i18n.js";
import { path, query, updateQuery } from "../router.js";
import { action } from "../ui/dialog.js";
import { field, valuesOf } from "../ui/form.js";
import { listing, listingTable, useListing } from "../ui/listing.js";
import { badge, chips, meter, page } from "../ui/parts.js";
import { emptyState } from "../ui/states.js";
import { CreateGroup } from "./group-dialogs.js";

/**
 * @param {Pick<Api.GroupSummary, "members" | "findings" | "paused" | "deadLetters" | "atRisk">} group
 * @param {boolean} complete whether all servers responded
 */
export function groupStatus({ members, findings, paused, deadLetters, atRisk }, complete) {
    if (paused) return badge(atRisk.length > 0 ? "bad" : "warn", t("Paused"));
    if (atRisk.length > 0) return badge("bad", t("Loss ahead"));
    if (deadLetters?.growing) return badge("bad", t("New dead letters"));
    if (findings > 0) return badge("warn", t("Needs attention"));
    if (members > 0) return badge("ok", t("Online"));
    return badge("plain", complete ? t("Offline") : t("unknown"));
}

/**
 * @param {number} members
 * @param {boolean} complete
 */
export const memberCount = (members, complete) => count(members > 0 || complete ? members : null);

/** @param {Api.GroupSummary} group */
const letterCount = ({ name, deadLetters }) =>
    known(deadLetters, ({ pending }) =>
        pending === 0 ? none() : el("a", { href: path`/groups/${name}/dead-letters` }, number(pending)),
    );

/**
 * @param {Api.Groups} data
 * @returns {Column<Api.GroupSummary>[]}
 */
export function groupColumns({ groups, failures }) {
    const complete = failures.length === 0;
    const largest = Math.max(1, ...groups.map(({ lag }) => lag ?? 0));
    return [
        { title: t("Name"), sort: "name", cell: ({ name }) => el("a.name", { href: path`/groups/${name}` }, name) },
        { title: t("Status"), sort: "state", descending: true, cell: (group) => groupStatus(group, complete) },
        {
            title: t("Topics"),
            class: "wide",
            cell: ({ topics }) => (topics.length > 0 ? chips(topics, (name) => path`/topics/${name}`) : none()),
        },
        {
            title: t("Members"),
            class: "number wide",
            sort: "members",
            cell: (group) => memberCount(group.members, complete),
        },
        { title: t("Dead letters"), class: "number wide", sort: "letters", cell: letterCount },
        {
            title: t("Age"),
            class: "number wide",
            sort: "age",
            cell: ({ lag, ageMillis }) => (lag === 0 ? none() : known(ageMillis, duration)),
        },
        { title: t("Lag"), class: "number", sort: "lag", cell: (group) => count(group.lag) },
        { title: "", class: "bar wide", cell: ({ lag }) => lag !== null && meter(lag / largest, "warn") },
    ];
}

const FILTERS = ["state", "minLag", "minAgeSeconds"];

function selectionForm() {
    /** @param {{currentTarget: HTMLFormElement}} event */
    const onChange = (event) => updateQuery({ ...valuesOf(event.currentTarget), offset: null });
    /** @type {(name: string, label: string, options?: Record<string, string>) => Children} */
    const input = (name, label, options) => field({ name, label, options, initial: query(name) });
    return el(
        "form.inline-form.compact",
        { key: location.search === "", onChange },
        input("state", t("Status"), {
            "": t("Any"),
            attention: t("Needs attention"),
            paused: t("Paused"),
            offline: t("Offline"),
            online: t("Online"),
        }),
        input("minLag", t("Minimum lag")),
        input("minAgeSeconds", t("Minimum age in seconds")),
    );
}

export function Groups() {
    /** @type {Resource<Api.Groups>} */
    const resource = useListing("/groups", undefined, Object.fromEntries(FILTERS.map((name) => [name, query(name)])));
    const create = action({
        label: t("Create group"),
        icon: "plus",
        style: "primary",
        dialog: (onClose) => h(CreateGroup, { onClose }),
    });
    return page(
        { title: t("Consumer groups"), actions: create },
        selectionForm(),
        listing(resource, {
            search: t("Search groups"),
            showAll: t("Show system groups"),
            empty: FILTERS.some(query)
                ? emptyState("search", t("No group matches"))
                : emptyState(
                      "groups",
                      t("No consumer groups yet"),
                      t("A group appears when its first consumer starts, for example:"),
                      el("code.command", "pharos consume TOPIC --group GROUP"),
                  ),
            render: (data) => listingTable(data.groups, groupColumns(data)),
        }),
    );
}
