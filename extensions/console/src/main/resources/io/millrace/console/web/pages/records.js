/** @import { Page, View } from "../lib/view.js" */

import { count, plural } from "../lib/format.js";
import { recordColumns } from "../records/details.js";
import { downloadRecords } from "../records/download.js";
import { NEWEST, recordFilters } from "../records/filters.js";
import { chooseFormats } from "../records/formats.js";
import { RecordSearch } from "../records/search.js";
import { badge, button, empty, notice } from "../ui/parts.js";
import { table } from "../ui/table.js";
import { html } from "../vendor/lit-html.js";
import { topicFrame } from "./topic.js";

/** @type {Page} */
export function recordsPage(view, topic) {
  let search = new RecordSearch(view, topic);

  /** @param {View["query"]} changes */
  function restart(changes = {}) {
    search.stop();
    view.setQuery(changes);
    search = new RecordSearch(view, topic);
    view.redraw();
  }

  function stop() {
    search.stop();
    view.setQuery({ live: "" });
  }

  const filters = recordFilters(view, restart);

  const actions = () => [
    button("Formats", () => chooseFormats(view, topic, restart), "small"),
    search.running
      ? button("Stop", stop, "small", "stop")
      : button("Follow live", () => restart({ ...NEWEST, live: "true" }), "small", "play"),
    search.records.length > 0
      ? button("Download", () => downloadRecords(view, topic, search.records), "small", "download")
      : null,
  ];

  const results = () => html`<section class="card">
    <header><div class="actions muted">${progress(search)}</div><div class="actions">${actions()}</div></header>
    ${search.error && notice("bad", search.error.message)}
    ${[...search.warnings].map((warning) => notice("warn", warning))}
    ${search.records.length > 0 ? table(search.records, recordColumns(view, topic, restart)) : whenEmpty(search)}
    ${search.canContinue ? html`<footer>${button("Load more", () => search.more(), "small")}</footer>` : null}
  </section>`;

  return topicFrame(
    view,
    topic,
    (data) => [filters(data), results(), html`<small>Records of open and aborted transactions are included.</small>`],
    restart,
  );
}

/** @param {RecordSearch} search */
function progress({ records, scanned, remaining, running, live, query }) {
  const shown = plural(records.length, "record");
  if (running && live) return [badge("Live", "good"), shown];
  if (!query.search && !query.field) return remaining > 0 ? `${shown}, up to ${count(remaining)} more` : shown;
  const total = scanned + remaining;
  return html`${running ? html`<progress value=${scanned} max=${total} aria-label="Progress of the search"></progress>` : null}
    Found ${shown}. Searched ${count(scanned)} of ${count(total)}.`;
}

/** @param {RecordSearch} search */
function whenEmpty({ running, live, error, query, canContinue }) {
  if (error) return null;
  if (running) {
    return live
      ? empty("play", "Waiting for records", "New records appear here as they arrive.")
      : empty("search", "Searching…", "Records appear as they are found.");
  }
  if (canContinue) return empty("stop", "The search was stopped", "Nothing has matched so far.");
  return query.search || query.field || query.partition || query.offset || query.time
    ? empty("search", "No matching records", "Try another text, partition or starting point.")
    : empty("topics", "No records", "Send a record, or follow the topic to see new ones arrive.");
}
