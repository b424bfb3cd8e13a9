/** @import { Page, Resource, View } from "../lib/view.js" */
/** @import { Tone } from "../ui/parts.js" */
/** @import { Column } from "../ui/table.js" */

import { get, send } from "../lib/api.js";
import { count, duration, words } from "../lib/format.js";
import { path } from "../lib/urls.js";
import { confirmAction } from "../ui/dialog.js";
import { badge, changeButton, empty, heading, loaded, measured, notice, stats, tabs, topicLink } from "../ui/parts.js";
import { filterBox, listCard } from "../ui/table.js";
import { html } from "../vendor/lit-html.js";

/** @type {Record<string, Tone | undefined>} */
const TONES = {
  mirroring: "good",
  paused: "warn",
  stopped: "bad",
  promoting: "info",
  switching: "info",
  reversing: "info",
  copied: "good",
  capped: "info",
  active_here: "warn",
  conflict: "warn",
  failed: "bad",
};

/** @type {Column<Api["Link"]>[]} */
const LINKS = [
  [
    "Link",
    ({ name, source }) => html`<a class="name" href=${path`#/links/${name}`}>${name}</a><small>${source}</small>`,
    "wrap",
  ],
  ["Topics", stateCounts],
  ["Lag", (link) => measured(link.lag, count), "number"],
  ["Behind", (link) => measured(link.lagMs, duration), "number optional"],
  ["Problem", (link) => link.problems[0] ?? "–", "wrap muted optional"],
];

/** @type {Column<Api["Mirror"]>[]} */
const MIRRORS = [
  ["Topic", (mirror) => topicLink(mirror.topic), "wrap"],
  ["State", stateWithDetail, "wrap"],
  ["Partitions", (mirror) => count(mirror.partitions), "number optional"],
  ["Lag", (mirror) => (hasSwitched(mirror) ? "–" : measured(mirror.lag, count)), "number"],
  ["Behind", (mirror) => (hasSwitched(mirror) ? "–" : measured(mirror.lagMs, duration)), "number optional"],
];

/** @type {Column<Api["LinkedGroup"]>[]} */
const GROUPS = [
  ["Group", ({ group }) => html`<a class="name" href=${path`#/groups/${group}`}>${group}</a>`, "wrap"],
  ["Offsets", stateWithDetail, "wrap"],
];

/** @type {Page} */
export function linksPage(view) {
  /** @type {Resource<Paged<Api["Link"]>>} */
  const links = view.poll((signal) => get("/links", signal, view.query));
  const none = empty(
    "links",
    "No links yet",
    "To move here from Kafka, or to make this cluster a standby:",
    "millrace link create NAME --from HOST:PORT",
  );
  return () => [
    heading("Links", { about: "Links copy the topics and groups of other clusters, with the same offsets." }),
    listCard(view, links, LINKS, none),
  ];
}

/** @type {Page} */
export function mirrorsPage(view, name) {
  /** @type {Resource<Paged<Api["Mirror"]>>} */
  const mirrors = view.poll((signal) => get(path`/links/${name}/topics`, signal, view.query));
  const none = empty("topics", "No topics yet", "Topics of the source appear here if they match the link's patterns.");
  return linkFrame(view, name, "Filter topics", () => listCard(view, mirrors, MIRRORS, none));
}

/** @type {Page} */
export function linkedGroupsPage(view, name) {
  /** @type {Resource<Paged<Api["LinkedGroup"]>>} */
  const groups = view.poll((signal) => get(path`/links/${name}/groups`, signal, view.query));
  const none = empty(
    "groups",
    "No groups",
    "Groups of the source appear here if they have offsets in the mirrored topics.",
  );
  return linkFrame(view, name, "Filter groups", () => listCard(view, groups, GROUPS, none));
}

/**
 * What the tabs of a link share.
 * @param {View} view
 * @param {string} name
 * @param {string} filterLabel
 * @param {() => unknown} drawList
 */
function linkFrame(view, name, filterLabel, drawList) {
  const base = path`/links/${name}`;
  /** @type {Resource<Api["Link"]>} */
  const link = view.poll((signal) => get(base, signal));
  return () => [
    heading(name, {
      parent: "Links",
      about: link.data && [stateCounts(link.data), `From ${link.data.source}`],
      actions: link.data && actions(view, link.data),
    }),
    loaded(link, ({ problems, lag, lagMs, copiesGroups, groupSyncAgeMs }) => [
      problems.map((problem) => notice("bad", "The link has a problem", problem)),
      stats({
        Lag: measured(lag, count),
        Behind: measured(lagMs, duration),
        "Groups copied": copiesGroups ? measured(groupSyncAgeMs, (age) => `${duration(age)} ago`) : "–",
      }),
      tabs(view, { Mirrors: base, "Group offsets": `${base}/groups` }),
      html`<div class="toolbar">${filterBox(view, filterLabel)}</div>`,
      drawList(),
    ]),
  ];
}

/**
 * @param {View} view
 * @param {Api["Link"]} link
 */
function actions(view, { name, states, active }) {
  const pause = () =>
    confirmAction(view, {
      title: `Pause ${name}?`,
      effect: "The copies fall behind. A mirror stops if the source deletes records that it does not have yet.",
      action: "Pause the link",
      run: () => send("POST", path`/links/${name}/pause`, {}),
      done: `Paused ${name}.`,
    });
  const resume = () =>
    confirmAction(view, {
      title: `Resume ${name}?`,
      effect: "Paused mirrors continue, stopped ones are tried again, and a promotion that still waits is cancelled.",
      action: "Resume the link",
      run: () => send("POST", path`/links/${name}/resume`, {}),
      done: `Resumed ${name}.`,
    });
  const isEmptyAndPaused = !active && Object.keys(states).length === 0;
  return [
    active || states.mirroring ? changeButton("Pause", pause) : null,
    states.paused || states.stopped || states.promoting || isEmptyAndPaused ? changeButton("Resume", resume) : null,
  ];
}

/** @param {Api["Link"]} link */
function stateCounts({ states }) {
  return Object.entries(states).map(([state, topics]) => [
    badge(`${count(topics)} ${words(state).toLowerCase()}`, TONES[state]),
    " ",
  ]);
}

/** @param {Api["Mirror"] | Api["LinkedGroup"]} row */
function stateWithDetail({ state, detail }) {
  return [badge(words(state), TONES[state]), detail && html`<small>${detail}</small>`];
}

/** @param {Api["Mirror"]} mirror */
function hasSwitched({ state }) {
  return state === "promoted" || state === "failed_over";
}
