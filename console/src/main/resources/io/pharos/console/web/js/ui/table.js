import { h } from "preact";
import { useState } from "preact/hooks";
import { el } from "../dom.js";
import { number } from "../format.js";
import { t } from "../i18n.js";

export const PAGE_SIZE = 50;

/**
 * @template T
 * @param {Column<T>[]} columns
 */
export const tableHead = (columns) =>
    el(
        "thead",
        el(
            "tr",
            columns.map((column) => el("th", { class: column.class, scope: "col" }, column.title)),
        ),
    );

/**
 * @template T
 * @param {Column<T>[]} columns
 * @param {T} row
 */
export const cells = (columns, row) => columns.map((column) => el("td", { class: column.class }, column.cell(row)));

/**
 * @template T
 * @param {T[]} rows
 * @param {Column<T>[]} columns
 */
export const table = (rows, columns) =>
    el(
        "div.scroll",
        el(
            "table",
            tableHead(columns),
            el(
                "tbody",
                rows.map((row) => el("tr", cells(columns, row))),
            ),
        ),
    );

/**
 * @param {number} offset
 * @param {number} total
 * @param {(offset: number) => void} onChange
 */
export function pager(offset, total, onChange) {
    if (total <= PAGE_SIZE && offset === 0) return null;
    /** @type {(label: string, target: number, disabled: boolean) => Children} */
    const step = (label, target, disabled) =>
        el("button.button.small", { type: "button", disabled, onClick: () => onChange(target) }, label);
    const end = Math.min(total, offset + PAGE_SIZE);
    return el(
        "div.card-footer",
        el("span.grow", t("{0}–{1} of {2}", number(Math.min(offset + 1, end)), number(end), number(total))),
        step(t("Previous"), Math.max(0, offset - PAGE_SIZE), offset === 0),
        step(t("Next"), end, end >= total),
    );
}

/** @param {{total: number, render: (start: number) => Children}} props */
function Pages({ total, render }) {
    const [chosen, setOffset] = useState(0);
    const offset = chosen < total ? chosen : 0;
    return el("div", render(offset), pager(offset, total, setOffset));
}

/**
 * A table that is split into pages in the browser.
 * @template T
 * @param {T[]} rows
 * @param {Column<T>[]} columns
 */
export const pagedTable = (rows, columns) =>
    h(Pages, { total: rows.length, render: (start) => table(rows.slice(start, start + PAGE_SIZE), columns) });
