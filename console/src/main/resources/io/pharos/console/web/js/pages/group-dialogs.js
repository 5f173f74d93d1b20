import { useState } from "preact/hooks";
import { change } from "../api.js";
import { t } from "../i18n.js";
import { navigate, path } from "../router.js";
import { clusterField } from "../ui/cluster-field.js";
import { formDialog } from "../ui/dialog.js";
import { field } from "../ui/form.js";
import { toast } from "../ui/toast.js";

/** @import { Closable } from "../ui/dialog.js" */

/** @param {string} hint */
const retriesField = (hint) =>
    field({ name: "maxRetries", label: t("Retry limit"), hint, attributes: { inputMode: "numeric" } });

/** @param {string} hint */
const backoffField = (hint) => field({ name: "backoff", label: t("Backoff"), hint });

/** @param {boolean} initial */
const orderedField = (initial) =>
    field({
        name: "ordered",
        label: t("Ordered group"),
        type: "checkbox",
        initial,
        hint: t("gRPC consumers receive each queue in order, as a FIFO topic needs."),
    });

const KEY_LIMIT = "key.max.inflight";

/** @param {boolean} initial */
const orderPerKeyField = (initial) =>
    field({
        name: "orderPerKey",
        label: t("Order per key"),
        type: "checkbox",
        initial,
        hint: t("Consumers that pop process one message of each key at a time."),
    });

/**
 * The API has an attribute for the checkbox. One that the user has typed comes later, and so wins.
 * @param {FormValues} values
 * @param {boolean} wasChecked
 */
function withKeyOrder({ orderPerKey, ...values }, wasChecked) {
    if (Boolean(orderPerKey) === wasChecked) return values;
    return orderPerKey
        ? { ...values, attributes: `${KEY_LIMIT}=1 ${values.attributes}` }
        : { ...values, removeAttributes: `${KEY_LIMIT} ${values.removeAttributes}` };
}

const attributesField = () =>
    field({
        name: "attributes",
        label: t("Set attributes"),
        hint: t("Optional. For example: {0}", "pop.broadcast=true"),
    });

/** @param {Closable} props */
export function CreateGroup({ onClose }) {
    /** @param {FormValues} values */
    const onSubmit = async (values) => {
        await change("POST", "/groups", withKeyOrder(values, false));
        navigate(path`/groups/${values.name}`);
    };
    return formDialog(
        { title: t("Create group"), submit: t("Create"), onSubmit, onClose },
        field({ name: "name", label: t("Name"), hint: t("Letters, digits and the characters _ - % |") }),
        clusterField(),
        retriesField(t("Optional. The default is 16.")),
        backoffField(t("Optional. For example: {0}", "1s..10m")),
        attributesField(),
        orderPerKeyField(false),
        orderedField(false),
    );
}

/** @param {Closable & {group: Api.Group}} props */
export function EditGroup({ group, onClose }) {
    const [hadKeyOrder] = useState(group.attributes[KEY_LIMIT] === "1");
    /** @param {FormValues} values */
    const onSubmit = async (values) => {
        await change("PATCH", path`/groups/${group.name}`, {
            ...withKeyOrder(values, hadKeyOrder),
            ordered: values.ordered ?? "false",
        });
        toast(t("Updated group {0}", group.name));
    };
    return formDialog(
        { title: t("Edit {0}", group.name), submit: t("Save"), onSubmit, onClose },
        clusterField(),
        retriesField(t("Leave empty to keep it.")),
        backoffField(t("Such as 1s..10m, 5s,30s,5m or default. Leave empty to keep it.")),
        attributesField(),
        Object.keys(group.attributes).length > 0 &&
            field({
                name: "removeAttributes",
                label: t("Remove attributes"),
                hint: t("Optional. For example: {0}", Object.keys(group.attributes).join(",")),
            }),
        orderPerKeyField(hadKeyOrder),
        orderedField(group.ordered),
    );
}
