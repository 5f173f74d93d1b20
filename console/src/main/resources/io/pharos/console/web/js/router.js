import { options } from "preact";

/** The path prefix of the console, or "". Pages write their paths without it. */
export const PREFIX = new URL("../../..", import.meta.url).pathname.slice(0, -1);

/**
 * No page's path begins like the prefix.
 * @param {string} url
 */
const hasPrefix = (url) => `${url.split(/[?#]/)[0]}/`.startsWith(`${PREFIX}/`);

/** @param {string} url */
const withPrefix = (url) => (url.startsWith("/") && !hasPrefix(url) ? PREFIX + url : url);

// Links get the prefix here, so that they also work in a new tab.
const previousHook = options.vnode;
options.vnode = (node) => {
    const link = /** @type {{href?: unknown}} */ (node.props);
    if (node.type === "a" && typeof link.href === "string") link.href = withPrefix(link.href);
    previousHook?.(node);
};

/**
 * Builds a path and encodes its values: path`/topics/${name}`.
 * @param {TemplateStringsArray} parts
 * @param {string[]} values
 */
export const path = (parts, ...values) => String.raw(parts, ...values.map(encodeURIComponent));

/**
 * @param {string} base
 * @param {Record<string, string | number | null | undefined>} fields empty ones are left out
 */
export function withQuery(base, fields) {
    const present = Object.entries(fields).filter(([, value]) => value);
    const text = new URLSearchParams(present.map(([name, value]) => [name, String(value)])).toString();
    return text ? `${base}?${text}` : base;
}

export function segments() {
    return withPrefix(location.pathname)
        .slice(PREFIX.length)
        .split("/")
        .filter(Boolean)
        .map((segment) => {
            try {
                return decodeURIComponent(segment);
            } catch {
                return segment;
            }
        });
}

/** @param {string} name */
export const query = (name) => new URLSearchParams(location.search).get(name) ?? "";

/**
 * @param {string} url
 * @param {boolean} [replace] whether to replace the current history entry
 */
export function navigate(url, replace) {
    history[replace ? "replaceState" : "pushState"](null, "", withPrefix(url));
    dispatchEvent(new Event("popstate"));
}

/** @param {Record<string, string | number | null>} fields */
export function updateQuery(fields) {
    const current = Object.fromEntries(new URLSearchParams(location.search));
    navigate(withQuery(location.pathname, { ...current, ...fields }), true);
}

/**
 * Follows an internal link without loading the page again.
 * @param {MouseEvent} event
 */
export function followLink(event) {
    const href = event.target instanceof Element ? event.target.closest("a")?.getAttribute("href") : null;
    if (href?.startsWith("/") && !(event.ctrlKey || event.metaKey || event.shiftKey || event.altKey)) {
        event.preventDefault();
        navigate(href);
    }
}
