/** @import { Resource, View } from "../lib/view.js" */
import { count } from "../lib/format.js";
import { html } from "../vendor/lit-html.js";
import { icon } from "./icons.js";
import { empty, loaded, notice } from "./parts.js";

const TYPING_PAUSE_MS = 200;
let typing = 0;

/**
 * A title, the content of a cell, and its classes: `number`, `mono`, `controls`, or `optional`, which a narrow screen hides.
 * In a paged table, the fourth element is the field by which the column sorts.
 * @template T
 * @typedef {[string, (row: T) => unknown, string?, string?]} Column
 */

/**
 * @template T
 * @param {T[]} rows
 * @param {Column<T>[]} columns
 * @param {(column: Column<T>) => unknown} header
 */
export function table(rows, columns, header = plainHeader) {
  return html`<div class="scroll"><table>
    <thead><tr>${columns.map(header)}</tr></thead>
    <tbody>
      ${rows.map((row) => html`<tr>${columns.map(([, cell, classes]) => html`<td class=${classes}>${cell(row)}</td>`)}</tr>`)}
    </tbody>
  </table></div>`;
}

/**
 * @template T
 * @param {Column<T>} column
 */
function plainHeader([title, , classes]) {
  return html`<th scope="col" class=${classes}><span>${title}</span></th>`;
}

/**
 * Clicks sort by the largest, then by the smallest, and then restore the usual order.
 * @template T
 * @param {View} view
 * @param {Column<T>} column
 */
function sortingHeader(view, column) {
  const [title, , classes, field] = column;
  if (!field) return plainHeader(column);
  const steps = new Map([
    [`-${field}`, ["descending", field]],
    [field, ["ascending", ""]],
  ]);
  const [direction, sort] = steps.get(view.query.sort ?? "") ?? ["none", `-${field}`];
  return html`<th scope="col" class=${classes} aria-sort=${direction}>
    <button @click=${() => view.setQuery({ sort, page: "" })}>${title}</button>
  </th>`;
}

/**
 * One page of a list that the server divides.
 * @template T
 * @param {View} view
 * @param {Paged<T>} page
 * @param {Column<T>[]} columns
 * @param {unknown} [whenEmpty]
 */
export function pagedTable(view, page, columns, whenEmpty) {
  const warnings = page.warnings.map((warning) => notice("warn", warning));
  if (page.items.length === 0 && page.total <= page.pageSize) {
    if (warnings.length > 0) return warnings;
    const { search } = view.query;
    return search ? empty("search", "No matches", `No name contains “${search}”.`) : whenEmpty;
  }
  return [warnings, table(page.items, columns, (column) => sortingHeader(view, column)), pager(view, page)];
}

/**
 * @param {View} view
 * @param {Paged<unknown>} page
 */
function pager(view, { page, pageSize, total }) {
  if (total <= pageSize) return null;
  const last = Math.min(total, page * pageSize);
  return html`<footer>
    <span class="muted">${count((page - 1) * pageSize + 1)}–${count(last)} of ${count(total)}</span>
    <div class="actions">
      <button class="small" ?disabled=${page === 1} @click=${() => view.setQuery({ page: `${page - 1}` })}>Previous</button>
      <button class="small" ?disabled=${last === total} @click=${() => view.setQuery({ page: `${page + 1}` })}>Next</button>
    </div>
  </footer>`;
}

/**
 * A box that sets a parameter of the URL as the user types, and returns to the first page.
 * @param {View} view
 * @param {string} label
 */
export function filterBox(view, label, name = "search") {
  /** @param {{ target: HTMLInputElement }} event */
  const onInput = ({ target }) => {
    clearTimeout(typing);
    typing = setTimeout(() => view.setQuery({ [name]: target.value, page: "", from: "" }), TYPING_PAUSE_MS);
  };
  return html`<label class="search">
    ${icon("search")}
    <input type="search" name=${name} aria-label=${label} placeholder=${label} .value=${view.query[name] ?? ""} @input=${onInput} />
  </label>`;
}

/**
 * A card with a paged list, or with the reason why there is none.
 * @template T
 * @param {View} view
 * @param {Resource<Paged<T>>} list
 * @param {Column<T>[]} columns
 * @param {unknown} whenEmpty
 */
export function listCard(view, list, columns, whenEmpty) {
  return loaded(list, (page) => html`<div class="card">${pagedTable(view, page, columns, whenEmpty)}</div>`);
}
