/** @import { Page, Resource, View } from "../lib/view.js" */

import { get, send } from "../lib/api.js";
import { bytes, duration } from "../lib/format.js";
import { path } from "../lib/urls.js";
import { openForm } from "../ui/dialog.js";
import { checkbox, input } from "../ui/forms.js";
import { badge, button, empty, loaded, notice } from "../ui/parts.js";
import { filterBox, table } from "../ui/table.js";
import { html } from "../vendor/lit-html.js";
import { topicFrame } from "./topic.js";

const CAN_DELETE_RECORDS = /retention|cleanup|compaction|unclean/;

/** @type {Page} */
export function configsPage(view, topic) {
  const route = path`/topics/${topic}/configs`;
  /** @type {Resource<Api["Config"][]>} */
  const configs = view.poll((signal) => get(route, signal));

  /** @param {Api["Config"][]} all */
  function configTable(all) {
    const shown = all.filter((config) => config.name.includes(view.query.search?.toLowerCase() ?? ""));
    if (shown.length === 0) return empty("search", "No matches", "No config has such a name.");
    return table(shown, [
      ["Config", label],
      ["Value", ({ name, value }) => html`<code>${value || "–"}</code><small>${inUnits(name, value)}</small>`, "value"],
      [
        "Actions",
        (config) => (config.readOnly ? null : button("Edit", () => edit(view, route, config), "small")),
        "controls",
      ],
    ]);
  }

  return topicFrame(
    view,
    topic,
    () => html`
    <div class="toolbar">${filterBox(view, "Filter configs")}</div>
    ${loaded(configs, (all) => html`<div class="card">${configTable(all)}</div>`)}`,
  );
}

/** @param {Api["Config"]} config */
function label({ name, overridden, description }) {
  return html`<span class="name">${name}</span> ${overridden ? badge("Set for this topic", "info") : null}
    <small class="optional">${description}</small>`;
}

/**
 * @param {string} name
 * @param {string | null} value
 */
function inUnits(name, value) {
  if (value === "9223372036854775807" || (value === "-1" && name.startsWith("retention"))) return "No limit";
  if (!/^\d{4,18}$/.test(value ?? "")) return null;
  if (name.endsWith(".ms")) return duration(value);
  return name.endsWith(".bytes") ? bytes(value) : null;
}

/**
 * @param {View} view
 * @param {string} route
 * @param {Api["Config"]} config
 */
function edit(view, route, { name, value, overridden, description }) {
  openForm(view, {
    title: name,
    action: "Save",
    body: (values) => html`
      <p class="muted">${description}</p>
      ${values.reset ? null : input("Value", "value", { value, hint: inUnits(name, values.value ?? value) })}
      ${overridden ? checkbox("Use the cluster's default", "reset") : null}
      ${CAN_DELETE_RECORDS.test(name) ? notice("warn", "A change can delete existing records") : null}`,
    async submit(values) {
      await send("PATCH", route, { configs: { [name]: values.reset ? null : values.value } });
      return `Saved ${name}.`;
    },
  });
}
