/** @import { View } from "../lib/view.js" */
/** @import { Column } from "../ui/table.js" */
/** @import { Original } from "./send.js" */

import { asError, send } from "../lib/api.js";
import { bytes, sentence, time } from "../lib/format.js";
import { path, withQuery } from "../lib/urls.js";
import { openDialog } from "../ui/dialog.js";
import { toggles } from "../ui/forms.js";
import { button, changeButton, notice } from "../ui/parts.js";
import { table } from "../ui/table.js";
import { html } from "../vendor/lit-html.js";
import { formatBadges, formatName, formatsOf, formatted, preview } from "./content.js";
import { formatsIn, protoFilesFor } from "./formats.js";
import { resendRecord, sendRecord, sendTombstone } from "./send.js";

/**
 * The columns of a list of records. A click on a row opens the record.
 * @param {View} view
 * @param {string} topic
 * @param {() => void} [onSent]
 * @returns {Column<Api["Record"]>[]}
 */
export function recordColumns(view, topic, onSent) {
  return [
    ["Local time", (record) => time(record.timestamp), "mono nowrap muted optional"],
    ["Partition", (record) => record.partition, "number optional"],
    [
      "Offset",
      (record) => button(record.offset, () => openRecord(view, topic, record, onSent), "link opens-row"),
      "number",
    ],
    ["Format", formatBadges, "nowrap"],
    ["Key", (record) => preview(record.key, view.query.search), "mono clip"],
    ["Value", (record) => preview(record.value, view.query.search), "mono clip fill"],
  ];
}

/**
 * @param {string} topic
 * @param {Api["Record"]} record
 */
export function recordRoute(topic, record) {
  return path`/topics/${topic}/partitions/${record.partition}/records/${record.offset}`;
}

/**
 * @param {View} view
 * @param {string} topic
 * @param {Api["Record"]} listed may be cut short; more is loaded
 * @param {() => void} [onSent]
 */
function openRecord(view, topic, listed, onSent) {
  const route = recordRoute(topic, listed);
  let record = listed;
  let failure = "";
  /** @type {Record<string, string>} */
  const chosen = {};

  /** @param {"key" | "value"} part */
  function section(part) {
    const content = record[part];
    if (!content?.size && !content?.decoded)
      return html`<section><h3>${sentence(part)}</h3><p>${preview(content)}</p></section>`;
    const { decoded } = content;
    const formats = formatsOf(content);
    const format = chosen[part] ?? Object.keys(formats)[0];
    const shown = format === "decoded" ? decoded?.json : content;
    const advice = format === "decoded" ? "Use “millrace consume --decode”" : `Download the ${part}`;
    const choose = (/** @type {string} */ next) => {
      chosen[part] = next;
      dialog.redraw();
    };
    return html`<section aria-label=${part}>
      <header class="actions">
        <div class="actions">
          <h3>${sentence(part)}</h3><small>${bytes(content.size)}</small>
          <small>${formatName(content)}${decoded?.type && `, schema ${decoded.schemaId}`}</small>
          <small><a href="api/v1${route}/${part}" download>Download</a></small>
        </div>
        ${toggles(`Format of the ${part}`, formats, format, choose)}
      </header>
      ${decoded?.problem && notice("warn", `This ${part} ${decoded.json ? "is decoded only in part" : "cannot be decoded"}`, sentence(decoded.problem))}
      ${shown?.truncated ? notice("info", `Only the beginning is shown. ${advice} to get all of it.`) : null}
      ${formatted(content, format)}
    </section>`;
  }

  /** @param {(view: View, topic: string, onSent: (() => void) | undefined, original: Original) => unknown} openNext */
  async function continueWith(openNext) {
    await loading;
    dialog.close();
    if (!document.querySelector("dialog[open]")) openNext(view, topic, onSent, { record, route });
  }

  async function load() {
    const query = { ...formatsIn(view.query), decode: true };
    try {
      record = await send(
        "POST",
        withQuery(`${route}/decode`, query),
        { protoFiles: protoFilesFor(topic, query) },
        view.signal,
      );
    } catch (error) {
      failure = asError(error).message;
    }
    dialog.redraw();
  }

  const dialog = openDialog(
    view,
    `Offset ${record.offset}`,
    ({ close }) => html`
      ${button("Close", close)}
      <div class="actions">
        <p class="muted">${topic} · partition ${record.partition} · ${time(record.timestamp)}</p>
        ${changeButton("Resend", () => continueWith(resendRecord), "small")}
        ${changeButton("Edit and resend", () => continueWith(sendRecord), "small")}
        ${record.key && record.value && changeButton("Send tombstone", () => continueWith(sendTombstone), "small danger")}
      </div>
      ${failure && notice("bad", failure)}
      ${section("key")}${headers(record)}${section("value")}`,
    "drawer",
  );

  const isCut = listed.truncated || [listed.key, listed.value].some((content) => content?.decoded?.json?.truncated);
  const loading = isCut ? load() : undefined;
}

/** @param {Api["Record"]} record */
function headers(record) {
  const cut = record.truncated && !record.key?.truncated && !record.value?.truncated;
  if (record.headers.length === 0 && !cut) return null;
  const rows = table(record.headers, [
    ["Name", (header) => header.name, "mono wrap"],
    ["Value", (header) => header.value?.text || preview(header.value), "mono wrap"],
  ]);
  return html`<section><h3>Headers${cut ? " (only the beginning)" : ""}</h3><div class="card">${rows}</div></section>`;
}
