import { h } from "preact";
import { el } from "../dom.js";
import { count, none } from "../format.js";
import { t } from "../i18n.js";
import { path } from "../router.js";
import { action } from "../ui/dialog.js";
import { listing, useListing } from "../ui/listing.js";
import { badge, chips, meter, page } from "../ui/parts.js";
import { emptyState } from "../ui/states.js";
import { table } from "../ui/table.js";
import { CreateGroup } from "./group-dialogs.js";

/**
 * @param {number} members
 * @param {number} findings
 * @param {boolean} complete whether all servers responded
 * @param {boolean} paused
 */
export function groupStatus(members, findings, complete, paused) {
    if (paused) return badge("warn", t("Paused"));
    if (findings > 0) return badge("warn", t("Needs attention"));
    if (members > 0) return badge("ok", t("Online"));
    return badge("plain", complete ? t("Offline") : t("unknown"));
}

/**
 * @param {number} members
 * @param {boolean} complete
 */
export const memberCount = (members, complete) => count(members > 0 || complete ? members : null);

/** @param {Api.Groups} data */
function groupTable({ groups, failures }) {
    const complete = failures.length === 0;
    const largest = Math.max(1, ...groups.map(({ lag }) => lag ?? 0));
    return table(groups, [
        { title: t("Name"), cell: ({ name }) => el("a.name", { href: path`/groups/${name}` }, name) },
        { title: t("Status"), cell: (group) => groupStatus(group.members, group.findings, complete, group.paused) },
        {
            title: t("Topics"),
            cell: ({ topics }) => (topics.length > 0 ? chips(topics, (name) => path`/topics/${name}`) : none()),
        },
        { title: t("Members"), class: "number", cell: (group) => memberCount(group.members, complete) },
        { title: t("Lag"), class: "number", cell: (group) => count(group.lag) },
        { title: "", class: "bar", cell: ({ lag }) => lag !== null && meter(lag / largest, "warn") },
    ]);
}

export function Groups() {
    /** @type {Resource<Api.Groups>} */
    const resource = useListing("/groups");
    const create = action({
        label: t("Create group"),
        icon: "plus",
        style: "primary",
        dialog: (onClose) => h(CreateGroup, { onClose }),
    });
    return page(
        { title: t("Consumer groups"), actions: create },
        listing(resource, {
            search: t("Search groups"),
            showAll: t("Show system groups"),
            empty: emptyState(
                "groups",
                t("No consumer groups yet"),
                t("A group appears when its first consumer starts, for example:"),
                el("code.command", "pharos consume TOPIC --group GROUP"),
            ),
            render: groupTable,
        }),
    );
}
