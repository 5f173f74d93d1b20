import { h } from "preact";
import { useState } from "preact/hooks";
import { change } from "../api.js";
import { el } from "../dom.js";
import { bytes, number } from "../format.js";
import { t } from "../i18n.js";
import { path } from "../router.js";
import { clusterField } from "../ui/cluster-field.js";
import { action, formDialog } from "../ui/dialog.js";
import { field } from "../ui/form.js";
import { listing, listingTable, useListing } from "../ui/listing.js";
import { badge, chips, page } from "../ui/parts.js";
import { emptyState } from "../ui/states.js";
import { toast } from "../ui/toast.js";

const UNLIMITED = -1;
const DEFAULT_USER = "*";

/** @returns {{key: string, label: string, format: (value: number) => Children, kinds: string[]}[]} */
const limits = () => [
    { key: "messagesIn", label: t("In, msg/s"), format: number, kinds: ["user", "topic"] },
    { key: "bytesIn", label: t("In, bytes/s"), format: bytes, kinds: ["user", "topic"] },
    { key: "messagesOut", label: t("Out, msg/s"), format: number, kinds: ["user", "topic", "group"] },
    { key: "bytesOut", label: t("Out, bytes/s"), format: bytes, kinds: ["user", "topic"] },
    { key: "coldBytesOut", label: t("Cold reads, bytes/s"), format: bytes, kinds: ["group"] },
    { key: "connections", label: t("Connections"), format: number, kinds: ["user"] },
    { key: "topics", label: t("Created topics"), format: number, kinds: ["user"] },
    { key: "groups", label: t("Created groups"), format: number, kinds: ["user"] },
];

/** @returns {Record<string, string>} */
const kindLabels = () => ({ user: t("User"), topic: t("Topic"), group: t("Consumer group") });

/** @param {Api.Quota} quota */
const nameOf = ({ name }) => (name === DEFAULT_USER ? t("Default for each user") : name);

/** @param {{quota?: Api.Quota, onClose: () => void}} props */
function EditQuota({ quota, onClose }) {
    const [kind, setKind] = useState(quota?.kind ?? "user");
    /** @param {FormValues} values */
    const onSubmit = async (values) => {
        await change("PUT", "/quotas", { kind, name: quota?.name, ...values });
        toast(t("Quota saved"));
    };
    /** @param {FormValues} values */
    const onInput = (values) => setKind(values.kind ?? kind);
    const inputs = limits()
        .filter(({ kinds }) => kinds.includes(kind))
        .map(({ key, label }) => {
            const value = quota?.limits[key];
            return field({ name: key, label, initial: value === UNLIMITED ? "unlimited" : value });
        });
    return formDialog(
        { title: quota ? nameOf(quota) : t("Set quota"), submit: t("Save"), onSubmit, onInput, onClose },
        !quota && field({ name: "kind", label: t("Applies to"), options: kindLabels() }),
        !quota && field({ name: "name", label: t("Name"), hint: t("The user * is the default for each user.") }),
        clusterField(),
        el(
            "p.hint",
            t("Limits apply to each broker group. Write 1000, 10MiB or unlimited. An empty field removes its limit."),
        ),
        [0, 2, 4, 6].map((start) => start < inputs.length && el("div.columns", inputs.slice(start, start + 2))),
    );
}

/** @param {Api.Quota} quota */
function rowActions(quota) {
    /** @param {FormValues} values */
    const onSubmit = async (values) => {
        await change("DELETE", "/quotas", { kind: quota.kind, name: quota.name, ...values });
        toast(t("Quota deleted"));
    };
    const title = t("Delete the quota of {0}", nameOf(quota));
    return el(
        "div.row",
        { key: `${quota.kind}:${quota.name}` },
        action({ label: t("Edit"), style: "small", dialog: (onClose) => h(EditQuota, { quota, onClose }) }),
        action({
            label: t("Delete"),
            style: "small",
            dialog: (onClose) =>
                formDialog({ title, submit: t("Delete"), danger: true, onSubmit, onClose }, clusterField()),
        }),
    );
}

/** @param {Api.Quota} quota */
const limitBadges = (quota) =>
    el(
        "div.row",
        limits().map(({ key, label, format }) => {
            const value = quota.limits[key];
            return (
                value !== undefined &&
                badge("plain", [label, ": ", value === UNLIMITED ? t("Unlimited") : format(value)])
            );
        }),
    );

/** @param {Api.Quotas} data */
const quotaTable = ({ quotas }) =>
    listingTable(
        quotas,
        [
            {
                title: t("Name"),
                sort: "name",
                cell: (quota) => [el("strong", nameOf(quota)), el("p.muted", kindLabels()[quota.kind])],
            },
            { title: t("Limits"), cell: limitBadges },
            { title: t("Brokers"), cell: ({ brokers }) => chips(brokers, (name) => path`/brokers/${name}`) },
            { title: "", class: "nowrap", cell: rowActions },
        ],
        "kind",
    );

export function Quotas() {
    /** @type {Resource<Api.Quotas>} */
    const resource = useListing("/quotas");
    const create = action({
        label: t("Set quota"),
        icon: "plus",
        style: "primary",
        dialog: (onClose) => h(EditQuota, { onClose }),
    });
    return page(
        { title: t("Quotas"), actions: create },
        listing(resource, {
            search: t("Search quotas"),
            empty: emptyState(
                "quotas",
                t("No quotas yet"),
                t("A quota limits what a user, topic or consumer group may send and receive."),
            ),
            render: quotaTable,
        }),
    );
}
