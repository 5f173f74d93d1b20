/** Loading, empty, error and partial states. */
import { ApiError, refresh } from "../api.js";
import { el } from "../dom.js";
import { t } from "../i18n.js";
import { localized } from "../phrases.js";
import { icon } from "./icons.js";

/**
 * @param {"ok" | "info" | "warn" | "bad"} tone
 * @param {Children} title
 * @param {Children[]} details
 */
export const banner = (tone, title, ...details) =>
    el(
        `div.banner.${tone}`,
        { role: tone === "bad" ? "alert" : null },
        icon(tone === "ok" || tone === "info" ? tone : "warning"),
        el(
            "div.grow",
            el("strong", title),
            details.map((detail) => detail && el("p", detail)),
        ),
    );

/**
 * @param {import("./icons.js").IconName} name
 * @param {string} title
 * @param {Children} [hint]
 * @param {Children} [action]
 */
export const emptyState = (name, title, hint, action) =>
    el("div.empty", el(`div.empty-icon.is-${name}`, icon(name)), el("h3", title), hint && el("p", hint), action);

/** @param {Error} error */
export function errorState(error) {
    return error instanceof ApiError && error.status === 404
        ? emptyState("search", t("Not found"), error.message)
        : emptyState(
              "warning",
              t("Could not load this view"),
              localized(error.message),
              el("button.button", { type: "button", onClick: refresh }, t("Try again")),
          );
}

export const loading = () => el("div.empty", { "aria-busy": true }, el("div.spinner"), el("p", t("Loading…")));

/**
 * Names the servers whose data is missing.
 * @param {Api.Outcome[] | undefined} failures
 */
export function incomplete(failures) {
    if (!failures?.length) return null;
    const targets = [...new Set(failures.map(({ target }) => target))].join(", ");
    return banner(
        "warn",
        t("Incomplete: no data from {0}", targets),
        ...failures.slice(0, 3).map(({ detail }) => localized(detail)),
    );
}

/**
 * Renders a resource's data, with a warning if it is stale or incomplete.
 * @template {object} T
 * @param {Resource<T>} resource
 * @param {(data: T) => Children} render
 */
export function loaded({ data, error }, render) {
    if (!data) return el("div.card", error ? errorState(error) : loading());
    return el(
        "div.stack",
        error && banner("bad", t("Refresh failed; this data is out of date"), localized(error.message)),
        incomplete(/** @type {{failures?: Api.Outcome[]}} */ (data).failures),
        render(data),
    );
}
