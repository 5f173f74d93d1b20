import { h } from "preact";
import { useState } from "preact/hooks";
import { el } from "../dom.js";
import { number } from "../format.js";
import { t } from "../i18n.js";
import { icon } from "./icons.js";

export const PAGE_SIZE = 50;

/**
 * The order of a table. Unless it is reversed, a column of numbers begins with the highest.
 * @template T
 * @typedef {{isChosen: (column: Column<T>) => boolean, canSort: (column: Column<T>) => boolean, reverse: boolean,
 *     choose: (column: Column<T>, reverse: boolean) => void}} Order
 */

/** @param {{class?: string, descending?: boolean}} column */
const isDescending = (column) => column.descending ?? !!column.class?.includes("number");

/**
 * @template T
 * @param {Column<T>} column
 * @param {Order<T>} [order]
 */
function heading(column, order) {
    const attributes = { class: column.class, scope: "col" };
    if (!order?.canSort(column)) return el("th", attributes, column.title);
    const isChosen = order.isChosen(column);
    const direction = isDescending(column) === order.reverse ? "ascending" : "descending";
    const onClick = () => order.choose(column, isChosen && !order.reverse);
    return el(
        "th",
        { ...attributes, "aria-sort": isChosen ? direction : null },
        el("button.sort", { type: "button", onClick }, column.title, icon("chevron")),
    );
}

/**
 * @template T
 * @param {Column<T>[]} columns
 * @param {Order<T>} [order]
 */
export const tableHead = (columns, order) =>
    el(
        "thead",
        el(
            "tr",
            columns.map((column) => heading(column, order)),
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
 * @param {Column<T>[]} columns
 * @param {T} row
 */
const notes = (columns, row) =>
    columns
        .map(({ note }) => note?.(row))
        .filter(Boolean)
        .map((text) => el("tr.note", el("td", { colSpan: columns.length }, el("p", text))));

/**
 * @template T
 * @param {T[]} rows
 * @param {Column<T>[]} columns
 * @param {Order<T>} [order] the one in which the rows are
 */
export const table = (rows, columns, order) =>
    el(
        "div.scroll",
        el(
            "table",
            tableHead(columns, order),
            el(
                "tbody",
                rows.map((row) => [el("tr", cells(columns, row)), notes(columns, row)]),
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

/**
 * @template T
 * @param {T[]} rows
 * @param {Column<T> | undefined} column
 * @param {boolean} reverse
 */
function sorted(rows, column, reverse) {
    const value = column?.value;
    if (!column || !value) return rows;
    const sign = isDescending(column) === reverse ? 1 : -1;
    return rows.toSorted((first, second) => {
        const [a, b] = [value(first), value(second)];
        return sign * (typeof a === "number" ? a - Number(b) : a.localeCompare(String(b), "en", { numeric: true }));
    });
}

/**
 * @template T
 * @param {{rows: T[], columns: Column<T>[]}} props
 */
function Pages({ rows, columns }) {
    const [chosen, setOffset] = useState(0);
    const [{ index, reverse }, setOrder] = useState({ index: -1, reverse: false });
    const offset = chosen < rows.length ? chosen : 0;
    /** @type {Order<T>} */
    const order = {
        reverse,
        canSort: (column) => !!column.value,
        isChosen: (column) => column === columns[index],
        choose: (column, reverse) => {
            setOrder({ index: columns.indexOf(column), reverse });
            setOffset(0);
        },
    };
    const page = sorted(rows, columns[index], reverse).slice(offset, offset + PAGE_SIZE);
    return el("div", table(page, columns, order), pager(offset, rows.length, setOffset));
}

/**
 * A table that is sorted and split into pages in the browser.
 * @template T
 * @param {T[]} rows
 * @param {Column<T>[]} columns
 */
export const pagedTable = (rows, columns) =>
    h(/** @type {typeof Pages<T>} */ (Pages), { key: columns.map(({ title }) => title).join(), rows, columns });
