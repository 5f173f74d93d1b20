import { h } from "preact";
import { change, useResource } from "../api.js";
import { el } from "../dom.js";
import { t } from "../i18n.js";
import { path, query, updateQuery } from "../router.js";
import { action, formDialog } from "../ui/dialog.js";
import { field } from "../ui/form.js";
import { page, searchBox, tabs } from "../ui/parts.js";
import { emptyState, loaded } from "../ui/states.js";
import { pagedTable } from "../ui/table.js";
import { toast } from "../ui/toast.js";
import { replicaTable } from "./brokers.js";
import { Drain } from "./drain.js";
import { brokerStatus } from "./topology.js";

/**
 * @param {string} target
 * @param {string} key
 * @param {string} initial
 */
function editAction(target, key, initial) {
    /** @param {FormValues} values */
    const onSubmit = async ({ value }) => toast((await change("PATCH", target, { key, value })).outcomes[0].detail);
    return action({
        label: t("Edit"),
        style: "small quiet",
        dialog: (onClose) =>
            formDialog(
                { title: t("Edit {0}", key), submit: t("Save"), onSubmit, onClose },
                field({
                    name: "value",
                    label: t("Value"),
                    initial,
                    hint: t("The change applies to the running master."),
                }),
            ),
    });
}

/** @param {{broker: string}} props */
function Configuration({ broker }) {
    const target = path`/brokers/${broker}/config`;
    /** @type {Resource<{config: Record<string, string | null>}>} */
    const resource = useResource(target, { intervalMillis: 0 });
    /** @param {{config: Record<string, string | null>}} data */
    const content = ({ config }) => {
        const rows = Object.entries(config).filter(([key]) =>
            key.toLowerCase().includes(query("q").trim().toLowerCase()),
        );
        if (rows.length === 0) return emptyState("search", t("Nothing matches “{0}”", query("q")));
        return pagedTable(rows, [
            { title: t("Setting"), class: "half", cell: ([key]) => el("span.mono", key) },
            {
                title: t("Value"),
                cell: ([, value]) => (value === null ? el("span.unknown", t("hidden")) : el("span.mono", value)),
            },
            { title: "", class: "number", cell: ([key, value]) => value !== null && editAction(target, key, value) },
        ]);
    };
    return el(
        "div.stack",
        el(
            "div.row",
            searchBox(query("q"), t("Search settings"), (q) => updateQuery({ q })),
        ),
        loaded(resource, (data) => el("div.card.compact", content(data))),
    );
}

/** @param {{name: string, tab?: string}} props */
export function Broker({ name, tab }) {
    /** @type {Resource<Api.Cluster>} */
    const resource = useResource("/cluster");
    const broker = resource.data?.cluster.brokers.find((each) => each.name === name);
    const base = path`/brokers/${name}`;
    const content = () =>
        broker
            ? [
                  el("div.card", replicaTable([broker])),
                  tabs([
                      [base, t("Configuration"), tab !== "drain"],
                      [`${base}/drain`, t("Drain"), tab === "drain"],
                  ]),
                  tab === "drain" ? h(Drain, { broker: name }) : h(Configuration, { broker: name }),
              ]
            : el(
                  "div.card",
                  emptyState(
                      "brokers",
                      t("{0} is not registered", name),
                      t("The broker has stopped, or it cannot reach the name servers."),
                  ),
              );
    return page(
        { title: name, parent: [t("Brokers"), "/brokers"], badges: broker && brokerStatus(broker) },
        loaded(resource, content),
    );
}
