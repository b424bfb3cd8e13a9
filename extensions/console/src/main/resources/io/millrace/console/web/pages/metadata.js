/** @import { Page, Resource, View } from "../lib/view.js" */

import { get } from "../lib/api.js";
import { count } from "../lib/format.js";
import { withQuery } from "../lib/urls.js";
import { openDialog } from "../ui/dialog.js";
import { prettyJson } from "../ui/json.js";
import { ago, button, empty, heading, loaded, tabs } from "../ui/parts.js";
import { filterBox, table } from "../ui/table.js";
import { html } from "../vendor/lit-html.js";

/** The controller reads the whole store for each request. */
const REFRESH_MS = 60000;
const HISTORY_STEP = 50;
const MAX_HISTORY = 1000;

/** @type {Page} */
export function metadataPage(view) {
  /** @type {Resource<Api["MetadataKeys"]>} */
  const keys = view.poll((signal) => get("/metadata", signal, view.query), REFRESH_MS);

  /** @param {Api["MetadataKeys"]} found */
  function keyTable({ entries, next }) {
    if (entries.length === 0) return empty("search", "No keys", "No key has this prefix. Try /topics/ or /brokers/.");
    const nextPage = withQuery("#/metadata", { ...view.query, from: next });
    return [
      table(entries, [
        [
          "Key",
          (entry) => button(entry.key, () => openKey(view, entry.key, { Value: entry.value }), "link opens-row"),
          "mono wrap",
        ],
        ["Value", (entry) => entry.value?.slice(0, 200), "mono muted clip half optional"],
        ["Revision", (entry) => count(entry.revision), "number"],
      ]),
      next && html`<footer><a href=${nextPage}>Next keys</a></footer>`,
    ];
  }

  return () => [top(view), loaded(keys, (found) => html`<div class="card">${keyTable(found)}</div>`)];
}

/** @type {Page} */
export function historyPage(view) {
  /** @type {Resource<Api["MetadataChange"][]>} */
  const history = view.poll((signal) => get("/metadata/history", signal, view.query), REFRESH_MS);

  /** @param {Api["MetadataChange"]} change */
  function what({ key, before, value, difference }) {
    const open = () => openKey(view, key, { Before: before, After: value });
    return html`<code>${key && button(key, open, "link opens-row")}</code><small>${difference.slice(0, 200)}</small>`;
  }

  /** @param {Api["MetadataChange"][]} changes */
  function changeTable(changes) {
    if (changes.length === 0)
      return empty("search", "No changes", "The history has no change of a key with this prefix.");
    const limit = Number(view.query.limit ?? HISTORY_STEP);
    const more = button(
      "Load more",
      () => view.setQuery({ limit: `${Math.min(MAX_HISTORY, limit + HISTORY_STEP)}` }),
      "small",
    );
    return [
      table(changes, [
        ["When", (change) => (Number(change.timeMs) > 0 ? ago(change.timeMs) : "–")],
        ["Change", what, "wrap"],
        ["Cause", (change) => html`${change.operation}<small>${change.actor}</small>`, "value optional"],
        ["Revision", (change) => count(change.revision), "number optional"],
      ]),
      changes.length === limit && limit < MAX_HISTORY ? html`<footer>${more}</footer>` : null,
    ];
  }

  return () => [top(view), loaded(history, (changes) => html`<div class="card">${changeTable(changes)}</div>`)];
}

/** @param {View} view */
function top(view) {
  return html`
    ${heading("Metadata", { about: "What the quorum stores about the cluster, and who changed it." })}
    ${tabs(view, { Keys: "/metadata", History: "/metadata/history" })}
    <div class="toolbar">${filterBox(view, "Key prefix, such as /topics/", "prefix")}</div>`;
}

/**
 * @param {View} view
 * @param {string} key
 * @param {Record<string, string | null>} values JSON, by label
 */
function openKey(view, key, values) {
  const sections = Object.entries(values).map(
    ([label, value]) =>
      html`<section><h3>${label}</h3><pre>${value === null ? "No value" : prettyJson(value)}</pre></section>`,
  );
  const history = withQuery("#/metadata/history", { prefix: key });
  openDialog(
    view,
    key,
    ({ close }) => html`${button("Close", close)}<a href=${history} @click=${close}>History of this key</a>${sections}`,
    "drawer",
  );
}
