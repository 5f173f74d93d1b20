import { useResource } from "../api.js";
import { el } from "../dom.js";
import { none, number } from "../format.js";
import { t } from "../i18n.js";
import { query, updateQuery } from "../router.js";
import { brokerChips } from "../ui/broker-chips.js";
import { badge, page, searchBox } from "../ui/parts.js";
import { banner, emptyState, loaded } from "../ui/states.js";
import { pagedTable } from "../ui/table.js";

/** @param {Api.Client[]} clients */
const clientTable = (clients) =>
    pagedTable(clients, [
        { title: t("Client ID"), value: ({ id }) => id, cell: ({ id }) => el("span.mono", id) },
        { title: t("Address"), value: ({ host }) => host, cell: ({ host }) => el("span.mono", host) },
        {
            title: t("Producer groups"),
            cell: ({ producerGroups }) => (producerGroups.length > 0 ? producerGroups.join(", ") : none()),
        },
        {
            title: t("Language"),
            class: "wide",
            cell: ({ language }) => (language ? badge("plain", language) : none()),
        },
        { title: t("gRPC or HTTP endpoint"), class: "wide", cell: ({ endpoint }) => endpoint || none() },
        { title: t("Brokers"), class: "wide", cell: ({ brokers }) => brokerChips(brokers) },
    ]);

/** @param {Api.Clients} data */
function content({ clients, total }) {
    if (clients.length === 0) {
        return query("q")
            ? emptyState("search", t("Nothing matches “{0}”", query("q")))
            : emptyState("clients", t("No client is connected"));
    }
    return [
        total > clients.length && banner("warn", t("{0} clients match. Search to see the others.", number(total))),
        el("div.card", clientTable(clients)),
    ];
}

export function Clients() {
    /** @type {Resource<Api.Clients>} */
    const resource = useResource(`/clients?limit=1000&q=${encodeURIComponent(query("q"))}`, { intervalMillis: 10_000 });
    return page(
        {
            title: t("Clients"),
            subtitle: t("Producers, and the clients of gRPC and HTTP. A consumer group's page lists its members."),
        },
        el(
            "div.row",
            searchBox(query("q"), t("Search clients"), (q) => updateQuery({ q })),
        ),
        loaded(resource, content),
    );
}
