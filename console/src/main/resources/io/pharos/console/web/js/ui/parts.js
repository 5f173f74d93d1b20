/** Small building blocks of pages. */
import { el } from "../dom.js";
import { t } from "../i18n.js";
import { icon } from "./icons.js";

/**
 * A page with its heading. Also sets the window's title.
 * @param {{title: string, parent?: [string, string], subtitle?: string, badges?: Children, actions?: Children}} header
 * @param {Children[]} content
 */
export function page({ title, parent, subtitle, badges, actions }, ...content) {
    document.title = `${title} · Pharos`;
    return el(
        "div.stack",
        el(
            "header.page-header",
            el(
                "div.grow",
                parent && el("div.breadcrumb", el("a", { href: parent[1] }, parent[0]), icon("chevron")),
                el("div.row", el("h1", title), badges),
                subtitle && el("p.muted", subtitle),
            ),
            el("div.row", actions),
        ),
        ...content,
    );
}

/**
 * @param {Children} title
 * @param {Children} aside shown at the end of the heading
 * @param {Children[]} content
 */
export const card = (title, aside, ...content) =>
    el("section.card", el("div.card-header", el("h2.grow", title), aside), ...content);

/**
 * @param {"ok" | "info" | "warn" | "bad" | "plain"} tone
 * @param {Children} text
 */
export const badge = (tone, text) => el(`span.badge.${tone}`, text);

/** @param {[label: string, value: Children, unit?: Children][]} figures */
export const stats = (figures) =>
    el(
        "dl.card.stats",
        figures.map(([label, value, unit]) => el("div", el("dt", label), el("dd", value, unit && el("small", unit)))),
    );

/**
 * Links between the views of a page.
 * @param {[href: string, label: string, current: boolean][]} items
 * @param {"tabs" | "segmented"} [style]
 */
export const tabs = (items, style = "tabs") =>
    el(
        `nav.${style}`,
        items.map(([href, label, current]) => el("a", { href, "aria-current": current ? "page" : null }, label)),
    );

/**
 * @param {string} value
 * @param {string} label
 * @param {(value: string) => void} onChange
 */
export const searchBox = (value, label, onChange) =>
    el(
        "label.search",
        icon("search"),
        el("input", {
            type: "search",
            value,
            placeholder: label,
            "aria-label": label,
            onInput: (/** @type {{currentTarget: HTMLInputElement}} */ event) => onChange(event.currentTarget.value),
        }),
        el("kbd", "/"),
    );

/**
 * A bar for a share from 0 to 1.
 * @param {number} share
 * @param {"info" | "warn" | "bad"} [tone]
 */
export const meter = (share, tone = "info") =>
    el(`span.meter.${tone}`, el("span", { style: { width: `${share > 0 ? Math.max(2, 100 * share) : 0}%` } }));

/**
 * The first few of many names.
 * @param {string[]} names
 * @param {(name: string) => string | undefined} href
 * @param {number} [max]
 */
export const chips = (names, href, max = 3) =>
    el(
        "span.chips",
        names.slice(0, max).map((name) => el(href(name) ? "a.chip" : "span.chip", { href: href(name) }, name)),
        names.length > max && el("span.muted", `+${names.length - max}`),
    );

/** @returns {Record<string, string>} */
export const permissionNames = () => ({
    rw: t("Read and write"),
    r: t("Read only"),
    w: t("Write only"),
    none: t("No access"),
});

/** @param {string} permission */
export const permissionBadge = (permission) =>
    badge(permission === "rw" ? "plain" : "warn", permissionNames()[permission]);
