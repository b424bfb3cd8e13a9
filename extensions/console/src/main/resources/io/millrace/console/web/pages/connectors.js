/** @import { Page, Resource } from "../lib/view.js" */
/** @import { Tone } from "../ui/parts.js" */
/** @import { Column } from "../ui/table.js" */

import { get } from "../lib/api.js";
import { words } from "../lib/format.js";
import { path } from "../lib/urls.js";
import { badge, card, empty, heading, loaded, notice, topicLink } from "../ui/parts.js";
import { filterBox, listCard, table } from "../ui/table.js";
import { html } from "../vendor/lit-html.js";

/** @type {Record<string, Tone | undefined>} */
const TONES = { running: "good", failed: "bad", no_worker: "bad", unassigned: "warn", restarting: "warn" };

/** @type {Column<Api["Connector"]>[]} */
const COLUMNS = [
  [
    "Connector",
    ({ group, name }) => html`<a class="name" href=${path`#/connectors/${group}/${name}`}>${name}</a>`,
    "wrap",
  ],
  ["State", stateBadge],
  [
    "Running tasks",
    ({ tasks }) => `${tasks.filter((task) => task.state === "running").length} of ${tasks.length}`,
    "number",
  ],
  ["Worker group", (connector) => connector.group, "nowrap muted optional"],
  ["Error", (connector) => connector.error ?? "–", "wrap muted optional"],
];

/** @type {Column<Api["ConnectorTask"]>[]} */
const TASKS = [
  ["Task", (task) => task.id],
  ["State", stateBadge],
  ["Worker", (task) => task.worker, "nowrap optional"],
  ["Error", (task) => task.error ?? "–", "wrap muted"],
];

/** @type {Column<[string, string]>[]} */
const SETTINGS = [
  ["Setting", ([key]) => key, "wrap"],
  ["Value", ([, value]) => value, "mono wrap"],
];

/** @type {Page} */
export function connectorsPage(view) {
  /** @type {Resource<Paged<Api["Connector"]>>} */
  const connectors = view.poll((signal) => get("/connectors", signal, view.query));
  const none = empty(
    "connectors",
    "No connectors yet",
    "The help has examples for files, databases and other clusters:",
    "millrace connectors create --help",
  );
  return () => html`
    ${heading("Connectors", { about: "Connectors copy data between topics and other systems. Change them with “millrace connectors”." })}
    <div class="toolbar">${filterBox(view, "Filter connectors")}</div>
    ${listCard(view, connectors, COLUMNS, none)}`;
}

/** @type {Page} */
export function connectorPage(view, group, name) {
  const base = path`/connectors/${group}/${name}`;
  /** @type {Resource<Api["Connector"]>} */
  const connector = view.poll((signal) => get(base, signal));
  /** @type {Resource<Api["ConnectorConfig"]>} */
  const config = view.poll((signal) => get(`${base}/config`, signal));
  return () => [
    heading(name, {
      parent: "Connectors",
      about: connector.data && [stateBadge(connector.data), ` Worker group ${group}`],
    }),
    loaded(connector, ({ state, error, tasks, topics }) => [
      state === "no_worker"
        ? notice("bad", "No worker is running", html`Start one with <code>millrace connect start</code>.`)
        : null,
      error && notice("bad", "The connector has failed", error),
      card(
        "Tasks",
        tasks.length > 0
          ? table(tasks, TASKS)
          : empty("connectors", "No tasks", "The connector is stopped, or has nothing to copy yet."),
      ),
      topics.length > 0 ? card("Topics", table(topics, [["Read or written", topicLink]])) : null,
      loaded(config, ({ settings }) => card("Settings", table(Object.entries(settings), SETTINGS))),
    ]),
  ];
}

/** @param {{ state: string }} connectorOrTask */
function stateBadge({ state }) {
  return badge(words(state), TONES[state]);
}
