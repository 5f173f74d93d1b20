import { h } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { asError, request } from "../api.js";
import { el } from "../dom.js";
import { number } from "../format.js";
import { t } from "../i18n.js";
import { path } from "../router.js";
import { banner, emptyState, incomplete } from "../ui/states.js";
import { LIMIT, MessageTable } from "./table.js";

/**
 * The messages between two sets of positions, oldest first.
 * @typedef {Api.Messages & {older?: Api.Positions, newer?: Api.Positions, scanned: number, remaining?: number,
 *     backward: boolean, running: boolean, error?: Error}} View
 */

/** @type {View} */
const EMPTY = { messages: [], failures: [], scanned: 0, backward: false, running: true };

/** @type {(view: View, step: Api.Scan) => View} */
const extend = (view, { messages, failures, start, next, scanned, remaining }) => ({
    ...view,
    failures,
    remaining,
    scanned: view.scanned + scanned,
    running: remaining > 0 && view.messages.length + messages.length < LIMIT,
    ...(view.backward
        ? { messages: [...messages.reverse(), ...view.messages], older: next, newer: view.newer ?? start }
        : { messages: [...view.messages, ...messages], older: view.older ?? start, newer: next }),
});

/** @param {View} view */
function progress({ scanned, remaining, running, backward }) {
    if (remaining === undefined) return running && t("Loading…");
    if (remaining > 0) return t("Checked: {0}. Left: at most {1}.", number(scanned), number(remaining));
    return backward ? t("No older messages.") : t("No newer messages.");
}

/**
 * Pages through a topic from a time. A page can take many requests, and ends early at a stop.
 * @param {{topic: string, criteria: Record<string, string>}} props
 */
export function Pager({ topic, criteria }) {
    const [view, setView] = useState(EMPTY);
    const latest = useRef(0);
    /** @type {(backward: boolean, from?: Api.Positions) => Promise<void>} */
    const load = async (backward, from) => {
        const current = ++latest.current;
        /** @type {View} */
        let next = { ...EMPTY, backward, older: from, newer: from };
        while (current === latest.current) {
            setView(next);
            if (!next.running) return;
            const positions = backward ? next.older : next.newer;
            const body = { ...criteria, backward, positions, limit: LIMIT - next.messages.length };
            try {
                next = extend(next, await request("POST", path`/topics/${topic}/scan`, body));
            } catch (failure) {
                next = { ...next, running: false, error: asError(failure) };
            }
        }
    };
    useEffect(() => {
        const restart = () => load(false);
        restart();
        addEventListener("pharos:refresh", restart);
        return () => {
            latest.current++;
            removeEventListener("pharos:refresh", restart);
        };
    }, []);
    const stop = () => {
        latest.current++;
        setView({ ...view, running: false });
    };
    /** @type {(label: string, onClick: () => unknown, disabled: boolean) => Children} */
    const button = (label, onClick, disabled) =>
        el("button.button.small", { type: "button", onClick, disabled }, label);
    const { messages, running, error } = view;
    const isWhole = view.remaining === 0 && view.failures.length === 0;
    return el(
        "div.stack",
        error && banner("bad", error.message),
        incomplete(view.failures),
        el(
            "div.row",
            el("span.muted.grow", { role: "status" }, progress(view)),
            button(t("Stop"), stop, !running),
            button(t("Older"), () => load(true, view.older), running),
            button(t("Newer"), () => load(false, view.newer), running),
        ),
        messages.length > 0
            ? el("div.card", h(MessageTable, { messages, expanded: !running && messages.length === 1 }))
            : !running &&
                  !error &&
                  el(
                      "div.card",
                      emptyState(
                          "search",
                          isWhole ? t("No matching message") : t("No match in the part that was searched"),
                      ),
                  ),
    );
}
