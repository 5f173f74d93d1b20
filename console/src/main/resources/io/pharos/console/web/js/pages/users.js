import { h } from "preact";
import { el } from "../dom.js";
import { dateTime, none, number } from "../format.js";
import { t } from "../i18n.js";
import { path, query } from "../router.js";
import { listing, listingTable, useListing } from "../ui/listing.js";
import { badge, chips, page, tabs } from "../ui/parts.js";
import { emptyState } from "../ui/states.js";
import { createUserAction } from "./user-dialogs.js";

/** @param {{enabled: boolean, superUser: boolean}} user */
export const userBadges = ({ enabled, superUser }) => [
    enabled ? badge("ok", t("Enabled")) : badge("bad", t("Disabled")),
    superUser && badge("warn", t("Super user")),
];

/** @param {Api.BrokerUsers} data */
const userTable = ({ users }) =>
    listingTable(users, [
        { title: t("Name"), sort: "name", cell: ({ name }) => el("a.name", { href: path`/users/${name}` }, name) },
        { title: t("Status"), cell: (user) => el("div.row", userBadges(user)) },
        { title: t("Source"), sort: "source", cell: ({ source }) => el("span.mono", source) },
        { title: t("Entries"), class: "number", sort: "entries", cell: ({ entries }) => number(entries) },
        { title: t("Brokers"), cell: ({ brokers }) => chips(brokers, (name) => path`/brokers/${name}`) },
    ]);

function UserList() {
    // The brokers send all users with their entries, so the list is not polled.
    /** @type {Resource<Api.BrokerUsers>} */
    const resource = useListing("/users", 0);
    const empty = emptyState(
        "users",
        t("No users yet"),
        t("Clients sign their requests with a user's name and secret."),
    );
    return listing(resource, { search: t("Search users"), empty, render: userTable });
}

/** @param {Api.Denials} data */
const denialTable = ({ denials }) =>
    listingTable(
        denials,
        [
            { title: t("User"), sort: "user", cell: ({ user, host }) => [user || none(), el("p.mono.muted", host)] },
            {
                title: t("Resource"),
                sort: "resource",
                cell: ({ resource, actions }) => [el("span.mono", resource), el("p.muted", actions)],
            },
            {
                title: t("Status"),
                cell: ({ served }) => (served ? badge("warn", t("Reported only")) : badge("bad", t("Denied"))),
            },
            { title: t("Reason"), cell: ({ reason }) => reason },
            { title: t("Requests"), class: "number", sort: "count", cell: ({ count }) => number(count) },
            {
                title: t("Last time"),
                class: "nowrap",
                sort: "last",
                descending: true,
                cell: ({ last }) => dateTime(last),
            },
        ],
        "last",
    );

function Denials() {
    /** @type {Resource<Api.Denials>} */
    const resource = useListing("/denials");
    const empty = emptyState(
        "ok",
        t("No denied requests"),
        t("In report-only mode, requests that would be denied appear here."),
    );
    return listing(resource, { search: t("Search users and resources"), empty, render: denialTable });
}

export function Users() {
    const denials = query("view") === "denials";
    return page(
        { title: t("Users"), actions: createUserAction() },
        tabs([
            ["/users", t("All users"), !denials],
            ["/users?view=denials", t("Denied requests"), denials],
        ]),
        denials ? h(Denials, null) : h(UserList, null),
    );
}
