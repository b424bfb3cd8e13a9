/** @import { Page, Resource, View } from "../lib/view.js" */
/** @import { Column } from "../ui/table.js" */

import { get } from "../lib/api.js";
import { count, duration, words } from "../lib/format.js";
import { path } from "../lib/urls.js";
import { badge, card, empty, heading, loaded, measured, notice, stats, tabs, topicLink } from "../ui/parts.js";
import { pagedTable, table } from "../ui/table.js";
import { drawSubtopology } from "../ui/topology.js";
import { html } from "../vendor/lit-html.js";
import { applicationState } from "./streams.js";

const TASKS_PER_PAGE = 50;

/** @type {Column<Api["StreamsInstance"]>[]} */
const INSTANCES = [
  ["Instance", ({ id }) => id, "mono wrap"],
  ["Host", ({ host }) => host, "optional"],
  ["Threads", ({ threads }) => count(threads), "number optional"],
  ["Active tasks", ({ activeTasks }) => count(activeTasks), "number"],
  ["Standby tasks", ({ standbyTasks }) => count(standbyTasks), "number"],
];

/** @type {Column<Api["StreamsTask"]>[]} */
const TASKS = [
  ["Task", ({ id }) => id],
  ["Instance", ({ instance }) => shortId(instance), "mono"],
  ["Standbys", ({ standbys }) => standbys.map(shortId).join(", ") || "–", "mono optional"],
  ["Reads", ({ topics }) => topics.join(", "), "wrap muted optional"],
  ["Lag", ({ lag }) => measured(lag, count), "number", "lag"],
  ["Behind by", ({ lagMs }) => measured(lagMs, duration), "number", "lagMs"],
];

/** @type {Column<Api["StreamsTopic"]>[]} */
const TOPICS = [
  ["Topic", ({ name }) => topicLink(name)],
  ["Role", ({ role }) => words(role)],
  ["Partitions", ({ partitions }) => (partitions === 0 ? badge("Missing", "warn") : count(partitions)), "number"],
  ["Lag", ({ lag, role }) => (["input", "repartition"].includes(role) ? measured(lag, count) : "–"), "number optional"],
];

/** @type {Page} */
export function topologyPage(view, id) {
  /** @type {Resource<Api["Topology"]>} */
  const topology = view.poll((signal) => get(path`/streams/${id}/topology`, signal));
  const unknown = empty(
    "streams",
    "The brokers do not know the topology",
    "An application sends it only if it has this setting:",
    "group.protocol=streams",
  );
  return applicationFrame(view, id, ({ topics }) => [
    loaded(topology, ({ subtopologies }) =>
      subtopologies.length === 0
        ? html`<div class="card">${unknown}</div>`
        : html`<div class="topology">${subtopologies.map((part) => card(`Subtopology ${part.id}`, drawSubtopology(part)))}</div>`,
    ),
    card("Topics", table(topics, TOPICS)),
  ]);
}

/**
 * Sorts as the node does, with unknown values last.
 * @param {Api["StreamsTask"][]} tasks
 * @param {string} [sort]
 */
function sorted(tasks, sort) {
  if (!sort) return tasks;
  const field = sort.endsWith("lagMs") ? "lagMs" : "lag";
  const sign = sort.startsWith("-") ? -1 : 1;
  const rank = (/** @type {Api["StreamsTask"]} */ task) =>
    task[field] === null ? Number.MAX_VALUE : sign * Number(task[field]);
  return [...tasks].sort((a, b) => rank(a) - rank(b));
}

/** @type {Page} */
export function tasksPage(view, id) {
  return applicationFrame(view, id, ({ instances, tasks }) => {
    if (instances.length === 0) {
      return html`<div class="card">${empty("streams", "No instances", "The application is not running.")}</div>`;
    }
    const page = Math.max(1, Math.min(Number(view.query.page) || 1, Math.ceil(tasks.length / TASKS_PER_PAGE)));
    const items = sorted(tasks, view.query.sort).slice((page - 1) * TASKS_PER_PAGE, page * TASKS_PER_PAGE);
    const none = empty("streams", "No tasks", "The instances are waiting for their tasks.");
    return [
      card("Instances", table(instances, INSTANCES)),
      card(
        "Tasks",
        pagedTable(view, { items, page, pageSize: TASKS_PER_PAGE, total: tasks.length, warnings: [] }, TASKS, none),
      ),
    ];
  });
}

/**
 * @param {View} view
 * @param {string} id
 * @param {(application: Api["StreamsApplication"]) => unknown} content
 */
function applicationFrame(view, id, content) {
  const base = path`/streams/${id}`;
  /** @type {Resource<Api["StreamsApplication"]>} */
  const application = view.poll((signal) => get(base, signal));
  return () => [
    heading(id, { parent: "Streams", about: application.data && about(application.data.summary) }),
    loaded(application, (data) => [
      overview(data.summary),
      tabs(view, { Topology: base, Tasks: `${base}/tasks` }),
      content(data),
    ]),
  ];
}

/** @param {Api["StreamsSummary"]} summary */
function about(summary) {
  return html`${applicationState(summary)} ${words(summary.protocol)} protocol · <a href=${path`#/groups/${summary.id}`}>Group and offsets</a>`;
}

/** @param {Api["StreamsSummary"]} summary */
function overview({ state, lag, lagMs, instances }) {
  const needs = "All input and internal topics must exist, and joined topics must have the same number of partitions.";
  return [
    stats({ Lag: measured(lag, count), "Behind by": measured(lagMs, duration), Instances: count(instances) }),
    state === "not_ready" ? notice("warn", "The tasks cannot start yet", needs) : null,
  ];
}

/** @param {string} instance */
function shortId(instance) {
  return instance.replace(/(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/, "");
}
