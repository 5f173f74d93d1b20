import { h } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { ApiError, change, useIsOperator } from "../api.js";
import { el } from "../dom.js";
import { t } from "../i18n.js";
import { navigate } from "../router.js";
import { Form, field } from "./form.js";
import { icon } from "./icons.js";
import { toast } from "./toast.js";

/** @typedef {{onClose: () => void}} Closable */

/**
 * A modal dialog. It returns the focus to where it was.
 * @param {Closable & {title: string, children?: Children}} props
 */
export function Dialog({ title, onClose, children }) {
    const dialog = useRef(/** @type {HTMLDialogElement | null} */ (null));
    useLayoutEffect(() => {
        const element = dialog.current;
        element?.showModal();
        /** @type {HTMLElement | null | undefined} */ (element?.querySelector("input, textarea, select"))?.focus();
        return () => element?.close();
    }, []);
    const closeButton = { type: "button", "aria-label": t("Close"), onClick: onClose };
    return el(
        "dialog",
        { ref: dialog, onClose, "aria-label": title },
        el("div.dialog-header", el("h2.grow", title), el("button.icon-button", closeButton, icon("close"))),
        children,
    );
}

/**
 * A dialog that closes when its form has been submitted successfully.
 * @param {Closable & {title: string, submit: string, danger?: boolean, disabled?: boolean,
 *     onSubmit: (values: FormValues) => Promise<unknown>, onInput?: (values: FormValues) => void}} options
 * @param {Children[]} fields
 */
export function formDialog({ title, submit, danger, disabled, onSubmit, onInput, onClose }, ...fields) {
    /** @param {boolean} busy */
    const footer = (busy) => [
        el("button.button", { type: "button", onClick: onClose }, t("Cancel")),
        el(`button.button.${danger ? "danger" : "primary"}`, { type: "submit", disabled, "aria-busy": busy }, submit),
    ];
    return h(
        Dialog,
        { title, onClose },
        h(Form, { onSubmit: (values) => onSubmit(values).then(onClose), onInput, footer }, ...fields),
    );
}

/**
 * @typedef {object} ActionProps
 * @property {string} label
 * @property {import("./icons.js").IconName} [icon]
 * @property {string} [style] classes of the button
 * @property {(onClose: () => void) => Children} dialog
 */

/** @param {ActionProps} props */
function Action({ label, icon: name, style, dialog }) {
    const [open, setOpen] = useState(false);
    const allowed = useIsOperator();
    const title = allowed ? null : t("Only an operator can make changes.");
    const attributes = { type: "button", class: style, disabled: !allowed, title, onClick: () => setOpen(true) };
    return el(
        "span.action",
        el("button.button", attributes, name && icon(name), label),
        open && dialog(() => setOpen(false)),
    );
}

/**
 * A button that opens the dialog for a change. It is disabled for viewers.
 * @param {ActionProps} props
 */
export const action = (props) => h(Action, props);

/**
 * Deletes a topic or a group once the user has typed its name.
 * @param {{name: string, warning: string, path: string, list: string}} target
 */
export function deleteAction({ name, warning, path, list }) {
    /** @param {FormValues} values */
    const onSubmit = async (values) => {
        if (values.name !== name) throw new ApiError(400, t("Type {0} to confirm.", name), "name");
        await change("DELETE", path);
        toast(t("Deleted {0}", name));
        navigate(list);
    };
    return action({
        label: t("Delete"),
        icon: "trash",
        dialog: (onClose) =>
            formDialog(
                { title: t("Delete {0}", name), submit: t("Delete"), danger: true, onSubmit, onClose },
                el("p", warning),
                field({ name: "name", label: t("Name"), hint: t("Type {0} to confirm.", name) }),
            ),
    });
}
