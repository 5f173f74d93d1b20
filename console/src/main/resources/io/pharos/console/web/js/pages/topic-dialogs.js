import { useState } from "preact/hooks";
import { change, useResource } from "../api.js";
import { el } from "../dom.js";
import { t } from "../i18n.js";
import { messageUrl } from "../messages/links.js";
import { navigate, path } from "../router.js";
import { formDialog } from "../ui/dialog.js";
import { field } from "../ui/form.js";
import { permissionNames } from "../ui/parts.js";
import { toast } from "../ui/toast.js";

/** @import { Closable } from "../ui/dialog.js" */

const NUMERIC = { inputMode: "numeric" };

/** @param {string} initial */
const permissionField = (initial) =>
    field({ name: "permission", label: t("Permission"), options: permissionNames(), initial });

/** @param {boolean} initial */
const orderedField = (initial) => field({ name: "ordered", label: t("Ordered topic"), type: "checkbox", initial });

/** @param {string} hint */
const retentionField = (hint) => field({ name: "retention", label: t("Retention"), hint });

const attributesField = () =>
    field({
        name: "attributes",
        label: t("Set attributes"),
        hint: t("Optional. For example: {0}", "message.type=FIFO"),
    });

/** @param {Closable} props */
export function CreateTopic({ onClose }) {
    /** @type {Resource<Api.Cluster>} */
    const { data } = useResource("/cluster", { intervalMillis: 0 });
    const clusters = [...new Set(data?.cluster.brokers.map(({ cluster }) => cluster))];
    /** @param {FormValues} values */
    const onSubmit = async (values) => {
        const { outcomes } = await change("POST", "/topics", values);
        const created = outcomes.some(({ detail }) => detail.startsWith("created"));
        toast(created ? t("Created topic {0}", values.name) : t("Topic {0} already exists", values.name));
        navigate(path`/topics/${values.name}`);
    };
    return formDialog(
        { title: t("Create topic"), submit: t("Create"), onSubmit, onClose },
        field({ name: "name", label: t("Name"), hint: t("Letters, digits and the characters _ - % |") }),
        clusters.length > 1 &&
            field({
                name: "cluster",
                label: t("Cluster"),
                options: Object.fromEntries(clusters.map((name) => [name, name])),
            }),
        el(
            "div.columns",
            field({ name: "queues", label: t("Queues per broker"), initial: 8, attributes: NUMERIC }),
            permissionField("rw"),
        ),
        field({ name: "brokers", label: t("Brokers"), hint: t("Separated by commas. Leave empty for all brokers.") }),
        retentionField(t("Optional. For example: {0}", "12h, 30d, forever")),
        attributesField(),
        orderedField(false),
    );
}

/** @param {Closable & {name: string, placements: Api.Placement[], complete: boolean}} props */
export function EditTopic({ name, placements, complete, onClose }) {
    const [broker, setBroker] = useState("");
    const [readQueues, setReadQueues] = useState("");
    const [setsRetention, setSetsRetention] = useState(false);
    const selected = placements.filter((placement) => broker === "" || placement.broker === broker);
    /**
     * A setting that differs between the selected brokers starts empty, which keeps it.
     * @param {"readQueues" | "writeQueues" | "permission" | "ordered"} key
     */
    const shared = (key) =>
        new Set(selected.map((placement) => placement[key])).size === 1 ? String(selected[0][key]) : "";
    const unchanged = t("Keep each broker's value");
    /** @type {(key: "readQueues" | "writeQueues", label: string) => Children} */
    const queues = (key, label) =>
        field({ name: key, label, initial: shared(key), attributes: { ...NUMERIC, placeholder: unchanged } });
    /** @type {(key: "permission" | "ordered", label: string, options: Record<string, string>) => Children} */
    const choice = (key, label, options) =>
        field({
            name: key,
            label,
            initial: shared(key),
            options: shared(key) ? options : { "": unchanged, ...options },
        });
    /** @param {FormValues} values */
    const onSubmit = async (values) => {
        await change("PATCH", path`/topics/${name}`, {
            ...values,
            // "All brokers" includes those that did not respond, so that a partial change is reported as a failure.
            brokers: broker === "" && !complete ? [] : selected.map((placement) => placement.broker),
            ordered: values.ordered || null,
        });
        toast(t("Updated topic {0}", name));
    };
    /** @param {FormValues} values */
    const onInput = (values) => {
        setReadQueues(values.brokers === broker ? values.readQueues : "");
        setBroker(values.brokers);
        setSetsRetention(values.retention !== "" || values.attributes.includes("reserve.time"));
    };
    const brokers = {
        "": t("All brokers"),
        ...Object.fromEntries(placements.map((each) => [each.broker, each.broker])),
    };
    return formDialog(
        { title: t("Edit {0}", name), submit: t("Save"), onSubmit, onInput, onClose },
        field({ name: "brokers", label: t("Apply to"), options: brokers, initial: "" }),
        el(
            "div.columns",
            { key: broker },
            queues("readQueues", t("Read queues")),
            queues("writeQueues", t("Write queues")),
            choice("permission", t("Permission"), permissionNames()),
            choice("ordered", t("Ordered topic"), { false: t("No"), true: t("Yes") }),
        ),
        retentionField(t("Such as 12h, 30d, forever or default. Leave empty to keep it.")),
        attributesField(),
        readQueues !== "" &&
            selected.some((placement) => Number(readQueues) < placement.readQueues) &&
            field({
                name: "force",
                type: "checkbox",
                label: t("Hide the messages in the removed queues from consumers"),
            }),
        setsRetention && field({ name: "expire", type: "checkbox", label: t("Expire older messages for good") }),
    );
}

/** @param {Closable & {topic: string}} props */
export function SendMessage({ topic, onClose }) {
    /** @param {FormValues} values */
    const onSubmit = async (values) => {
        const [{ target, detail }] = (await change("POST", path`/topics/${topic}/messages`, values)).outcomes;
        toast([t("Sent to {0}", target), el("a", { href: messageUrl(topic, detail) }, t("View message"))]);
    };
    return formDialog(
        { title: t("Send a message to {0}", topic), submit: t("Send"), onSubmit, onClose },
        field({
            name: "body",
            label: t("Body"),
            type: "textarea",
            hint: t("Consumers of this topic will receive it."),
            attributes: { rows: 5 },
        }),
        el(
            "div.columns",
            field({ name: "tag", label: t("Tag"), hint: t("Optional.") }),
            field({ name: "keys", label: t("Keys"), hint: t("Optional. Separated by commas.") }),
            field({ name: "orderingKey", label: t("Ordering key"), hint: t("Optional. For example: {0}", "order-42") }),
            field({ name: "priority", label: t("Priority"), hint: t("Optional. Only for priority topics.") }),
            field({ name: "delay", label: t("Delay"), hint: t("Optional. For example: {0}", "90s, 1h30m") }),
            field({ name: "timerName", label: t("Timer name"), hint: t("Optional. It needs a delay.") }),
        ),
        field({
            name: "properties",
            label: t("Properties"),
            type: "textarea",
            hint: t("Optional. One NAME=VALUE on each line."),
            attributes: { rows: 2 },
        }),
        field({ name: "liteTopic", label: t("Lite topic"), hint: t("Optional. Only for topics of the type LITE.") }),
    );
}
