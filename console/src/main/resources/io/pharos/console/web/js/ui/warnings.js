import { useEffect, useState } from "preact/hooks";
import { el } from "../dom.js";
import { t } from "../i18n.js";
import { banner } from "./states.js";

/** Shows the warnings of the last change that had any, until the user closes them. */
export function ChangeWarnings() {
    const [warnings, setWarnings] = useState(/** @type {string[]} */ ([]));
    useEffect(() => {
        /** @param {Event} event */
        const show = (event) => setWarnings(/** @type {CustomEvent} */ (event).detail);
        addEventListener("pharos:warnings", show);
        return () => removeEventListener("pharos:warnings", show);
    }, []);
    const close = el("button.button", { type: "button", onClick: () => setWarnings([]) }, t("Close"));
    return warnings.length > 0 ? banner("warn", t("The change has consequences"), ...warnings, close) : null;
}
