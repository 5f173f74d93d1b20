/** A list that the server searches, sorts and splits into pages. Its state is in the URL. */
import { useResource } from "../api.js";
import { el } from "../dom.js";
import { number } from "../format.js";
import { t } from "../i18n.js";
import { query, updateQuery, withQuery } from "../router.js";
import { card, searchBox } from "./parts.js";
import { emptyState, loaded } from "./states.js";
import { pager, table } from "./table.js";

const QUERY = ["q", "all", "offset", "sort", "reverse"];

/**
 * @template T
 * @param {string} path
 * @param {number} [intervalMillis] 0 to load it only after changes
 * @param {Record<string, string>} [fields] further ones for the query
 * @returns {Resource<T>}
 */
export const useListing = (path, intervalMillis = 5000, fields = {}) =>
    useResource(withQuery(path, { ...Object.fromEntries(QUERY.map((name) => [name, query(name)])), ...fields }), {
        intervalMillis,
        keepPrevious: true,
    });

/**
 * @template {Api.Report<{total: number}>} T
 * @param {Resource<T>} resource
 * @param {{search: string, showAll?: string, empty: Children, render: (data: T) => Children}} options
 */
export function listing(resource, { search, showAll, empty, render }) {
    const toggleAll = () => updateQuery({ all: query("all") ? null : "true", offset: null });
    /** @param {T} data */
    const content = (data) => {
        if (data.total > 0) {
            return [render(data), pager(Number(query("offset")), data.total, (offset) => updateQuery({ offset }))];
        }
        if (data.failures.length > 0) return emptyState("warning", t("Nothing on the servers that responded"));
        return query("q") ? emptyState("search", t("Nothing matches “{0}”", query("q"))) : empty;
    };
    return el(
        "div.stack",
        el(
            "div.row.toolbar",
            searchBox(query("q"), search, (q) => updateQuery({ q, offset: null })),
            showAll
                ? el(
                      "label.check.grow",
                      el("input", { type: "checkbox", checked: !!query("all"), onChange: toggleAll }),
                      showAll,
                  )
                : el("span.grow"),
            resource.data?.failures.length === 0 && el("span.muted", t("{0} in total", number(resource.data.total))),
        ),
        loaded(resource, (data) => el("div.card", content(data))),
    );
}

/**
 * A page of such a list, whose headers choose the order.
 * @template T
 * @param {T[]} rows
 * @param {Column<T>[]} columns
 * @param {string} [defaultSort] the server's
 */
export const listingTable = (rows, columns, defaultSort = "name") =>
    table(rows, columns, {
        reverse: query("reverse") === "true",
        canSort: (column) => !!column.sort,
        isChosen: (column) => column.sort === (query("sort") || defaultSort),
        choose: ({ sort = null }, reverse) => updateQuery({ sort, reverse: reverse ? "true" : null, offset: null }),
    });

/**
 * The first rows of a list, and a link to all.
 * @template T
 * @param {{title: string, href: string, total: number, empty?: Children}} list
 * @param {T[]} rows
 * @param {Column<T>[]} columns
 */
export const excerpt = ({ title, href, total, empty }, rows, columns) =>
    card(
        title,
        total > rows.length && el("a", { href }, t("Show all {0}", number(total))),
        rows.length > 0 ? table(rows, columns) : empty,
    );
