import { h, isValidElement } from "preact";

/**
 * Creates an element. Strings become text nodes, never markup.
 * @param {string} selector a tag with optional classes, such as "div.card.wide"
 * @param {Children | Record<string, unknown>} [first] the attributes, or the first child
 * @param {Children[]} children
 */
export function el(selector, first, ...children) {
    const [tag, ...classes] = selector.split(".");
    const hasAttributes = first?.constructor === Object && !isValidElement(first);
    const attributes = /** @type {Record<string, unknown>} */ (hasAttributes ? first : {});
    const className = [...classes, attributes.class].filter(Boolean).join(" ") || undefined;
    return h(tag, { ...attributes, class: className }, hasAttributes ? null : first, ...children);
}
