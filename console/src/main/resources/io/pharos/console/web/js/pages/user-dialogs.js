import { h } from "preact";
import { useState } from "preact/hooks";
import { ApiError, change } from "../api.js";
import { el } from "../dom.js";
import { t } from "../i18n.js";
import { navigate, path } from "../router.js";
import { clusterField } from "../ui/cluster-field.js";
import { action, formDialog } from "../ui/dialog.js";
import { field } from "../ui/form.js";
import { toast } from "../ui/toast.js";

const SECRET_BYTES = 16;

/** The browser makes the secret, because no response of the console may contain one. */
function SecretField() {
    const [initial] = useState(() =>
        Array.from(crypto.getRandomValues(new Uint8Array(SECRET_BYTES)), (byte) =>
            byte.toString(16).padStart(2, "0"),
        ).join(""),
    );
    return field({ name: "secret", label: t("Secret"), initial, hint: t("Copy it now. It cannot be shown again.") });
}

export const resourceField = () =>
    field({
        name: "resource",
        label: t("Resource"),
        hint: t("For example: {0}", "Topic:orders, Topic:shop-*, Group:*"),
    });

/**
 * A button whose dialog sends its fields to the API.
 * @param {{label: string, submit?: string, style?: string, danger?: boolean, send: (values: FormValues) => Promise<unknown>}} options
 * @param {Children[]} fields
 */
function changeAction({ label, submit = t("Save"), style, danger, send }, ...fields) {
    return action({
        label,
        style,
        dialog: (onClose) =>
            formDialog({ title: label, submit, danger, onSubmit: send, onClose }, ...fields, clusterField()),
    });
}

export function createUserAction() {
    /** @param {FormValues} values */
    const send = async (values) => {
        await change("POST", "/users", values);
        navigate(path`/users/${values.name}`);
    };
    return changeAction(
        { label: t("Create user"), submit: t("Create"), style: "primary", send },
        field({ name: "name", label: t("Name"), hint: t("Clients use it as their access key.") }),
        h(SecretField, null),
        field({
            name: "superUser",
            label: t("Super user"),
            type: "checkbox",
            hint: t("A super user may do everything."),
        }),
    );
}

/** @param {string} name */
export function secretAction(name) {
    /** @param {FormValues} values */
    const send = async (values) => {
        await change("PUT", path`/users/${name}/secret`, values);
        toast(t("Secret set"));
    };
    return changeAction(
        { label: t("Rotate secret"), send },
        h(SecretField, null),
        field({
            name: "overlapMinutes",
            label: t("Overlap in minutes"),
            initial: 60,
            hint: t("The previous secret stays valid for this long. 0 ends it at once."),
        }),
    );
}

/**
 * @param {string} name
 * @param {boolean} enabled whether the user is enabled now
 */
export function statusAction(name, enabled) {
    const label = enabled ? t("Disable") : t("Enable");
    /** @param {FormValues} values */
    const send = (values) => change("PATCH", path`/users/${name}`, { ...values, enabled: !enabled });
    const effect = enabled ? t("All requests of {0} are denied at once.", name) : t("{0} gets its rights back.", name);
    return changeAction({ label, submit: label, danger: enabled, send }, el("p", effect));
}

/** @param {string} name */
export function deleteUserAction(name) {
    /** @param {FormValues} values */
    const send = async ({ name: typed, cluster }) => {
        if (typed !== name) throw new ApiError(400, t("Type {0} to confirm.", name), "name");
        await change("DELETE", path`/users/${name}`, { cluster });
        toast(t("Deleted {0}", name));
        navigate("/users");
    };
    return changeAction(
        { label: t("Delete"), submit: t("Delete"), danger: true, send },
        el("p", t("The user's secret and rights are deleted.")),
        field({ name: "name", label: t("Name"), hint: t("Type {0} to confirm.", name) }),
    );
}

/** @param {string} name */
export const grantAction = (name) =>
    changeAction(
        {
            label: t("Add entry"),
            style: "small",
            send: (values) => change("POST", path`/users/${name}/entries`, { replace: false, ...values }),
        },
        resourceField(),
        field({ name: "actions", label: t("Actions"), hint: "Pub, Sub, Create, Update, Delete, Get, List, All" }),
        field({ name: "sourceIps", label: t("Source addresses"), hint: t("Optional. For example: {0}", "10.0.0.0/8") }),
        field({ name: "deny", label: t("Deny instead of allow"), type: "checkbox" }),
        field({ name: "replace", label: t("Replace a conflicting entry"), type: "checkbox" }),
    );

/**
 * @param {string} name
 * @param {Api.AclEntry} entry
 */
export function revokeAction(name, { resource, policy }) {
    /** @param {FormValues} values */
    const send = (values) => change("DELETE", path`/users/${name}/entries`, { ...values, resource, policy });
    return changeAction(
        { label: t("Revoke"), submit: t("Revoke"), style: "small", danger: true, send },
        el("p", t("The entry for {0} is removed. A wider entry then decides, if there is one.", resource)),
    );
}
