/** @import { Page, Resource } from "../lib/view.js" */
/** @import { Column } from "../ui/table.js" */

import { get } from "../lib/api.js";
import { count, duration, words } from "../lib/format.js";
import { path } from "../lib/urls.js";
import { badge, empty, heading, measured } from "../ui/parts.js";
import { filterBox, listCard } from "../ui/table.js";
import { html } from "../vendor/lit-html.js";

/** @type {Column<Api["StreamsSummary"]>[]} */
const COLUMNS = [
  ["Application", ({ id }) => html`<a class="name" href=${path`#/streams/${id}`}>${id}</a>`],
  ["State", applicationState],
  ["Protocol", ({ protocol }) => words(protocol), "muted optional"],
  ["Instances", ({ instances }) => count(instances), "number optional"],
  ["Tasks", ({ tasks }) => count(tasks), "number optional"],
  ["Lag", ({ lag }) => measured(lag, count), "number", "lag"],
  ["Behind by", ({ lagMs }) => measured(lagMs, duration), "number optional", "lagMs"],
];

/** @type {Page} */
export function streamsPage(view) {
  /** @type {Resource<Paged<Api["StreamsSummary"]>>} */
  const applications = view.poll((signal) => get("/streams", signal, view.query));
  const none = empty(
    "streams",
    "No applications yet",
    "An application appears when it starts. To write one:",
    "millrace streams new word-count",
  );
  return () => html`
    ${heading("Streams", { about: "Kafka Streams applications. Lag counts the unread records of their input and repartition topics." })}
    <div class="toolbar">${filterBox(view, "Filter applications")}</div>
    ${listCard(view, applications, COLUMNS, none)}`;
}

/** @param {Api["StreamsSummary"]} application */
export function applicationState({ state }) {
  return state === "stopped" ? badge("Stopped") : badge(words(state), state === "running" ? "good" : "warn");
}
