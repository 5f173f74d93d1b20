import { useResource } from "../api.js";
import { el } from "../dom.js";
import { dateTime, number } from "../format.js";
import { t } from "../i18n.js";
import { path, query, updateQuery, withQuery } from "../router.js";
import { card, searchBox, stats } from "../ui/parts.js";
import { emptyState, loaded } from "../ui/states.js";
import { pagedTable, table } from "../ui/table.js";

/** @param {Api.LiteGroup[]} groups */
const groupTable = (groups) =>
    pagedTable(groups, [
        {
            title: t("Group"),
            value: (row) => row.group,
            cell: ({ group }) => el("a.name", { href: path`/groups/${group}` }, group),
        },
        { title: t("Lag"), class: "number", value: (row) => row.lag, cell: (row) => number(row.lag) },
        {
            title: t("Unacknowledged"),
            class: "number",
            value: (row) => row.unacknowledged,
            cell: (row) => number(row.unacknowledged),
        },
        { title: t("Clients"), class: "number", value: (row) => row.clients, cell: (row) => number(row.clients) },
        {
            title: t("Subscriptions"),
            class: "number",
            value: (row) => row.subscriptions,
            cell: (row) => number(row.subscriptions),
        },
    ]);

/** @param {Api.LiteName[]} names */
const nameTable = (names) =>
    table(names, [
        { title: t("Lite topic"), cell: (row) => row.name },
        { title: t("Broker"), cell: (row) => row.broker },
        { title: t("Messages"), class: "number", cell: (row) => number(row.messages) },
        { title: t("Unconsumed"), class: "number", cell: (row) => number(row.unconsumed) },
        { title: t("Subscribers"), class: "number", cell: (row) => number(row.subscribers) },
        { title: t("Last message"), cell: (row) => dateTime(row.lastStoreTime) },
    ]);

/** @param {{topic: string}} props */
export function LiteTopics({ topic }) {
    /** @type {Resource<Api.LiteTopics>} */
    const resource = useResource(withQuery(path`/topics/${topic}/lite`, { q: query("q") }), {
        intervalMillis: 10000,
        keepPrevious: true,
    });
    /** @param {Api.LiteTopics} data */
    const content = ({ lite }) => [
        stats([
            [t("Lite topics"), number(lite.total)],
            [t("Messages that no group reads"), number(lite.unread)],
        ]),
        lite.groups.length > 0 && card(t("Consumer groups"), null, groupTable(lite.groups)),
        card(
            t("Lite topics with the most unconsumed messages"),
            null,
            lite.names.length > 0 ? nameTable(lite.names) : emptyState("search", t("No lite topics")),
        ),
    ];
    return el(
        "div.stack",
        el(
            "div.row.toolbar",
            searchBox(query("q"), t("Start of a name"), (q) => updateQuery({ q })),
        ),
        loaded(resource, content),
    );
}
