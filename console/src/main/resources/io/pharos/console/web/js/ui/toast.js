import { useEffect, useState } from "preact/hooks";
import { el } from "../dom.js";
import { icon } from "./icons.js";

const VISIBLE_MILLIS = 8000;

/**
 * Confirms a change.
 * @param {Children} content
 */
export const toast = (content) => dispatchEvent(new CustomEvent("pharos:toast", { detail: content }));

export function Toast() {
    const [content, setContent] = useState(/** @type {Children} */ (null));
    useEffect(() => {
        let timer = 0;
        /** @param {Event} event */
        const show = (event) => {
            setContent(/** @type {CustomEvent} */ (event).detail);
            clearTimeout(timer);
            timer = setTimeout(() => setContent(null), VISIBLE_MILLIS);
        };
        addEventListener("pharos:toast", show);
        return () => removeEventListener("pharos:toast", show);
    }, []);
    return el("div", { role: "status" }, content && el("div.toast", icon("ok"), content));
}
