/** @import { Page, Resource } from "../lib/view.js" */
/** @import { Column } from "../ui/table.js" */

import { get } from "../lib/api.js";
import { path } from "../lib/urls.js";
import { badge, empty } from "../ui/parts.js";
import { listCard } from "../ui/table.js";
import { html } from "../vendor/lit-html.js";
import { GROUP_FIGURES, groupState } from "./groups.js";
import { topicFrame } from "./topic.js";

/** @type {Page} */
export function consumersPage(view, topic) {
  /** @type {Resource<Paged<Api["Group"]>>} */
  const groups = view.poll((signal) => get(path`/topics/${topic}/consumers`, signal, view.query));
  /** @type {Column<Api["Group"]>[]} */
  const columns = [["Group", (group) => link(group, topic)], ["State", groupState, "optional"], ...GROUP_FIGURES];
  const none = empty(
    "groups",
    "No consumers",
    "No group that you may see reads this topic. To start one:",
    `millrace consume ${topic} --group billing`,
  );
  return topicFrame(view, topic, () => listCard(view, groups, columns, none));
}

/**
 * @param {Api["Group"]} group
 * @param {string} topic
 */
function link({ id, type }, topic) {
  return type === "share"
    ? html`<a class="name" href=${path`#/queues/${id}/${topic}`}>${id}</a> ${badge("Queue")}`
    : html`<a class="name" href=${path`#/groups/${id}`}>${id}</a>`;
}
